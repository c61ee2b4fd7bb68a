package io.paceline.system.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.example.orders.OrdersApplication;
import com.sun.net.httpserver.HttpServer;
import io.paceline.CatalogSource;
import io.paceline.Paceline;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ConsulServers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.springframework.boot.builder.SpringApplicationBuilder;

/**
 * Runs the library and Spring cells of {@link HostLayoutsIT}. They share one JVM, because loading
 * Spring costs far more than starting another application. The first group starts immediately, and
 * the second when standard input is closed.
 */
final class Applications {
  /** The port of the server behind every service that is not a Spring application. */
  static final int PORT = 8080;

  static final String STARTED = "the applications have started";

  private Applications() {}

  /** Takes the seed's host and the key file. */
  public static void main(String[] args) throws IOException {
    String seed = args[0];
    Path key = Path.of(args[1]);
    HttpServer server = HttpServer.create(new InetSocketAddress(PORT), 0);
    serve(server, "/hello", () -> "hello from port " + PORT);
    server.start();

    start(server, "early", seed, key);
    Paceline.builder()
        .join("localhost:7970")
        .consul(seed)
        .catalogSource(CatalogSource.GOSSIP)
        .start()
        .register("library-answering-from-gossip", PORT);
    Paceline.builder()
        .agent(seed + ":" + HostLayoutsIT.AGENT_PORT)
        .start()
        .register("library-agent", PORT);
    System.out.println(STARTED);

    System.in.readAllBytes();
    start(server, "late", seed, key);
    register(
        server, Paceline.builder().join("localhost:7950").consul(seed).start(), "library-keyless");
    AgentlessRegistration.start(ConsulServers.of(ConsulConfig.of("localhost:8500")), "agentless")
        .register("agentless-localhost", PORT);
    spring("spring-localhost", "paceline.consul=localhost:8500");
  }

  private static void start(HttpServer server, String order, String seed, Path key)
      throws IOException {
    Paceline.builder().keyFile(key).join(seed).start().register("library-gossip-" + order, PORT);
    register(server, Paceline.builder().consul(seed).start(), "library-consul-" + order);
    spring("spring-gossip-" + order, "paceline.key-file=" + key, "paceline.join=" + seed);
    spring("spring-consul-" + order, "paceline.consul=" + seed);
  }

  private static void spring(String name, String... properties) {
    new SpringApplicationBuilder(OrdersApplication.class)
        .properties("spring.application.name=" + name, "server.port=0")
        .properties(properties)
        .run();
  }

  /** Registers a service, and serves the addresses that the member's own lookup returns for it. */
  private static void register(HttpServer server, Paceline member, String service) {
    member.register(service, PORT);
    serve(
        server,
        "/lookup/" + service,
        () ->
            member.catalog().lookup(service).entries().stream()
                .map(ServiceEntry::address)
                .collect(joining(" ")));
  }

  private static void serve(HttpServer server, String path, Supplier<String> body) {
    server.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(body.get().getBytes(UTF_8));
          exchange.close();
        });
  }
}
