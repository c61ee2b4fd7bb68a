package io.paceline.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paceline.Paceline;
import io.paceline.httpclient.DiscoveryHttpClient;
import io.paceline.testkit.TestCluster;
import io.paceline.testkit.TestClusterExtension;
import io.paceline.testkit.TestNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A failover test as an application would write it. */
@ExtendWith(TestClusterExtension.class)
class FailoverExampleTest {
  // region failover
  @Test
  void calls_survive_a_crash(TestCluster cluster) throws Exception {
    TestNode first = cluster.startStub("orders");
    TestNode second = cluster.startStub("orders");
    Paceline shop = cluster.start("shop").paceline();
    HttpClient http = DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), shop.catalog());
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://orders/")).build();
    first.crash();
    assertEquals(second.name(), http.send(request, BodyHandlers.ofString()).body());
  }
  // endregion
}
