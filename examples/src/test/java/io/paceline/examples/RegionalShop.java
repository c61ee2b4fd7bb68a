package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.httpclient.DiscoveryHttpClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The two applications that {@link RegionsIT} runs in each region. The arguments are the
 * application's name, its region, its key file and its seeds.
 *
 * <ul>
 *   <li>{@code orders} responds to each request with the name of its region.
 *   <li>{@code shop} handles a request by calling {@code orders} several times. It responds with
 *       the regions that answered, and with any failures.
 * </ul>
 */
final class RegionalShop {
  static final int SHOP_PORT = 9000;

  private static final int CALLS = 10;

  private RegionalShop() {}

  public static void main(String[] args) throws IOException {
    String application = args[0];
    String region = args[1];
    Paceline paceline =
        Paceline.builder()
            .node(application + "-" + region)
            .keyFile(Path.of(args[2]))
            .join(args[3].split(",", -1))
            .start();
    if (application.equals("orders")) {
      startOrders(paceline, region);
    } else {
      startShop(paceline, region);
    }
    System.out.println(application + " is up");
  }

  private static void startOrders(Paceline paceline, String region) throws IOException {
    serve(8080, () -> region);
    // region register
    paceline.register(ServiceInstance.builder("orders").port(8080).zone(region).build());
    // endregion
  }

  private static void startShop(Paceline paceline, String region) throws IOException {
    // region call
    HttpClient http =
        DiscoveryHttpClient.wrap(
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build(),
            service -> ServiceChooser.builder(paceline.catalog(), service).zone(region).build(),
            ServiceHosts.DEFAULT);
    // endregion
    serve(SHOP_PORT, () -> String.join(" ", callOrders(http)));
  }

  private static Set<String> callOrders(HttpClient http) {
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://orders/")).build();
    Set<String> outcomes = new TreeSet<>();
    for (int i = 0; i < CALLS; i++) {
      outcomes.add(
          http.sendAsync(request, BodyHandlers.ofString())
              .handle((response, failure) -> failure == null ? response.body() : failure.toString())
              .join());
    }
    return outcomes;
  }

  private static void serve(int port, Supplier<String> response) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] body = response.get().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
  }
}
