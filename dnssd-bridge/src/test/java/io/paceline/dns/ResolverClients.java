package io.paceline.dns;

import com.sun.net.httpserver.HttpServer;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.fakes.FakeSource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Serves DNS on port 53 and looks up a service using programs that rely on the system resolver
 * configuration. {@link NamespaceTest} runs this program in its own network namespace, with
 * 127.0.0.1 as the name server, and checks the output.
 */
final class ResolverClients {
  private ResolverClients() {}

  /**
   * Runs each client's lookup, then exits.
   *
   * @param args the path to the Prometheus binary, followed by a directory for its files
   */
  public static void main(String[] args) throws Exception {
    HttpServer web =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    serve(web, "/", "hello\n");
    serve(web, "/metrics", "web_requests_total 7\n");
    web.start();
    FakeSource catalog =
        new FakeSource()
            .node("n1", "127.0.0.1", Map.of())
            .node("n6", "2001:db8::6", Map.of())
            .instance(InstanceBuilder.of("web").node("n1").port(web.getAddress().getPort()))
            .instance(InstanceBuilder.of("six").port(0).node("n6"));
    DnsConfig config =
        DnsConfig.builder()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 53))
            .build();
    try (UnicastServer server = UnicastServer.start(config, catalog.serviceCatalog())) {
      print("getent web", List.of("getent", "ahosts", "web.service.consul"));
      print("getent six", List.of("getent", "ahosts", "six.service.consul"));
      print("getent nosuch", List.of("getent", "ahosts", "nosuch.service.consul"));
      String url = "http://web.service.consul:" + web.getAddress().getPort() + "/";
      String prometheus = PrometheusRun.targets(Path.of(args[0]), Path.of(args[1]));
      System.out.println("prometheus: " + prometheus);
      print("curl", List.of("curl", "-sS", "--max-time", "10", url));
      System.out.println("jvm: " + Arrays.toString(InetAddress.getAllByName("web.service.consul")));
      System.out.println("reverse: " + InetAddress.getByName("2001:db8::6").getCanonicalHostName());
      System.out.println("failures: " + server.counters().failures.sum());
    }
    web.stop(0);
  }

  static void serve(HttpServer web, String path, String text) {
    byte[] body = text.getBytes(StandardCharsets.US_ASCII);
    web.createContext(
        path,
        exchange -> {
          exchange.getResponseHeaders().set("Content-Type", "text/plain");
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  private static void print(String what, List<String> command) throws Exception {
    System.out.println(what + ": " + Output.of(command).replace('\n', '|'));
  }
}
