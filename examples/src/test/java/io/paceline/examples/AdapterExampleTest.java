package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paceline.Paceline;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.ServiceChoosers;
import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.testing.Ports;
import io.paceline.testkit.TestCluster;
import io.paceline.testkit.TestClusterExtension;
import io.paceline.testkit.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the adapter that {@link ServiceChoosers} shows, with {@link HttpURLConnection} as the
 * client.
 */
class AdapterExampleTest {
  private record Response(int status, String body) {}

  private static final class Adapter {
    private final ServiceChoosers choosers;

    Adapter(ServiceCatalog catalog) {
      choosers = new ServiceChoosers(service -> ServiceChooser.builder(catalog, service).build());
    }

    // region adapter
    Response intercept(String method, URI url, Duration timeout)
        throws IOException, InterruptedException {
      Optional<String> service =
          ServiceHosts.DEFAULT.serviceOf(url.getScheme(), url.getHost(), url.getPort());
      if (service.isEmpty()) {
        return send(method, url, url.getHost(), url.getPort()); // an ordinary host
      }
      Attempt next = choosers.begin(service.get(), Routing.DEFAULT, timeout);
      while (true) {
        try (Attempt attempt = next) {
          try {
            ServiceEntry instance = attempt.entry();
            Response response = send(method, url, instance.address(), instance.port());
            attempt.end(response.status());
            return response;
          } catch (IOException e) {
            next = attempt.retry(e, Attempt.Delivery.ofMethod(method)).orElseThrow(() -> e);
          }
        }
      }
    }

    // endregion

    private static Response send(String method, URI url, String host, int port) throws IOException {
      URI target = URI.create("http://" + HostAndPort.of(host, port) + url.getRawPath());
      HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection();
      connection.setRequestMethod(method);
      try (InputStream body = connection.getInputStream()) {
        return new Response(connection.getResponseCode(), new String(body.readAllBytes(), UTF_8));
      }
    }
  }

  @Test
  @ExtendWith(TestClusterExtension.class)
  void calls_reach_every_instance_and_skip_one_that_refuses_connections(TestCluster cluster)
      throws Exception {
    Paceline shop = cluster.start("shop").paceline();
    shop.register("orders", Ports.free());
    TestNode first = cluster.startStub("orders");
    TestNode second = cluster.startStub("orders");
    Adapter adapter = new Adapter(shop.catalog());

    Set<String> reached = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      reached.add(
          adapter.intercept("GET", URI.create("http://orders/"), Duration.ofMinutes(1)).body());
    }

    assertEquals(Set.of(first.name(), second.name()), reached);
  }
}
