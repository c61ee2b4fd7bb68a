package app;

import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Hashtable;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;

/**
 * Exercises each Paceline feature that depends on another library, and prints a line for each
 * success. The argument is a Consul server address.
 */
public final class Application {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
  private static final String ANY_PORT = "127.0.0.1:0";

  public static void main(String[] args) throws Exception {
    try (Paceline seed = member().dns(0).start();
        Paceline web = member().join(text(seed.gossip().orElseThrow().address())).start();
        Paceline agentless = Paceline.builder().advertise("127.0.0.1").consul(args[0]).start()) {
      web.register("orders", 8080);
      expect(8080, seed.service("orders").await(TIMEOUT), "gossip runs");

      HttpServer server = healthyServer();
      try {
        int port = server.getAddress().getPort();
        web.register(
            ServiceInstance.builder("web").port(port).build(),
            HealthCheck.http("http://localhost:" + port).interval(Duration.ofSeconds(1)).build());
        expect(port, seed.service("web").await(TIMEOUT), "checks run");
        expect(port, portInDns(seed, "web.service.consul"), "DNS runs");
      } finally {
        server.stop(0);
      }
      expect(8300, agentless.service("consul").await(TIMEOUT), "Consul is read");
      System.out.println("resolved " + InetAddress.getByName("localhost"));
    }
  }

  private static Paceline.Builder member() {
    return Paceline.builder().key(KEY).bind(ANY_PORT);
  }

  private static HttpServer healthyServer() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  /** Looks up the port with the JDK DNS client. */
  private static int portInDns(Paceline server, String name) throws NamingException {
    var dns =
        new InitialDirContext(
            new Hashtable<>(
                Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    "dns://" + text(server.dnsAddress().orElseThrow()))));
    try {
      Object srv = dns.getAttributes(name, new String[] {"SRV"}).get("SRV").get();
      return Integer.parseInt(srv.toString().split(" ")[2]);
    } finally {
      dns.close();
    }
  }

  private static String text(InetSocketAddress address) {
    return "127.0.0.1:" + address.getPort();
  }

  private static void expect(int port, ServiceEntry found, String result) {
    expect(port, found.port(), result);
  }

  private static void expect(int port, int found, String result) {
    if (found != port) {
      throw new AssertionError("port " + found + " instead of " + port + " before: " + result);
    }
    System.out.println(result);
  }
}
