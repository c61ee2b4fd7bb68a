package io.paceline.faults.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.consul.config.ConsulToken;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An application that embeds Paceline. Each request to its HTTP port is one call of the API. */
public final class EmbeddedMember {
  private static final Gson JSON = new Gson();

  /** The one argument of the program, as JSON. The name is also that of the network interface. */
  record Settings(
      String name,
      String datacenter,
      int port,
      String keyFile,
      List<String> seeds,
      List<String> consulServers) {}

  private final Paceline paceline;
  private final HttpServer server;

  private EmbeddedMember(Settings settings) throws IOException {
    paceline = configure(settings).start();
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), settings.port()), 0);
  }

  public static void main(String[] arguments) throws IOException {
    new EmbeddedMember(JSON.fromJson(arguments[0], Settings.class)).serve();
  }

  private static Paceline.Builder configure(Settings settings) throws IOException {
    Paceline.Builder builder =
        Paceline.builder()
            .node(settings.name())
            .bind(settings.name()) // its interface
            .dc(settings.datacenter())
            .key(Files.readString(Path.of(settings.keyFile())))
            .join(settings.seeds().toArray(String[]::new))
            .dataDir(Path.of(Machine.DATA))
            .dns(8600);
    if (!settings.consulServers().isEmpty()) {
      builder
          .consul(settings.consulServers().toArray(String[]::new))
          .consulToken(ConsulToken.of(ConsulCluster.MEMBER_TOKEN))
          .consulMaxStale(Duration.ofSeconds(ConsulCluster.MAX_STALE_SECONDS))
          .consulMerge(ConsulCluster.SHARED_SERVICE);
    }
    return builder;
  }

  private void serve() {
    ServiceRegistry registry = paceline.registry();
    route("/ping", String.class, none -> "");
    route("/lookup", String.class, this::lookup);
    route("/register", Deployment.class, this::register);
    route("/heartbeat", String.class, id -> registry.report(id, "ttl", CheckResult.PASSING).join());
    route("/deregister", String.class, id -> registry.deregister(id).join());
    route("/heap", String.class, none -> heapKib());
    server.setExecutor(Executors.newFixedThreadPool(3));
    server.start();
  }

  private <T> void route(String path, Class<T> type, Function<T, @Nullable Object> call) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            int status = 200;
            String response;
            try {
              response = JSON.toJson(call.apply(JSON.fromJson(request, type)));
            } catch (RuntimeException e) {
              status = 500;
              response = e.toString();
            }
            byte[] bytes = response.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
          }
        });
  }

  private Reply lookup(String service) {
    paceline.catalog().load(service).join();
    ServiceView view = paceline.catalog().lookup(service);
    List<ServiceEntry> healthy = view.select(ServiceFilter.atLeast(HealthStatus.PASSING));
    boolean current = view.freshness().isCurrent();
    if (healthy.isEmpty() && !current) {
      return Reply.unknown(view.freshness().toString());
    }
    return Reply.of(
        healthy.stream().map(one -> new Endpoint(one.address(), one.instance().port())).toList(),
        !current || healthy.stream().anyMatch(ServiceEntry::isStale),
        view.freshness().toString());
  }

  private String register(Deployment deployment) {
    List<HealthCheck> checks = new ArrayList<>();
    for (String url : deployment.checkUrls()) {
      checks.add(
          HealthCheck.http(url)
              .id("http-" + checks.size())
              .interval(Deployment.CHECK_INTERVAL)
              .timeout(Deployment.CHECK_TIMEOUT)
              .build());
    }
    if (deployment.hasTtl()) {
      checks.add(HealthCheck.ttl(Deployment.TTL).build());
    }
    ServiceInstance instance =
        ServiceInstance.builder(deployment.service())
            .id(deployment.id())
            .port(deployment.port())
            .meta(deployment.meta())
            .build();
    paceline.registry().register(instance, checks).join();
    return instance.id();
  }

  private static long heapKib() {
    System.gc();
    return (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) / 1024;
  }
}
