package com.example.checkout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.testing.Ports;
import io.paceline.testkit.TestCluster;
import io.paceline.testkit.TestNode;
import io.paceline.testkit.spring.WithTestCluster;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(
    properties = {
      "spring.http.serviceclient.stock.base-url=http://stock",
      // The preferred zone makes the first attempt go to the dead instance.
      "paceline.zone=near",
      "paceline.discovery.prefer-zone=true"
    })
@WithTestCluster
class InterfaceClientTest {
  @Test
  void a_post_that_cannot_connect_is_retried(
      TestCluster cluster, @Autowired Paceline node, @Autowired CheckoutApplication.Stock stock) {
    TestNode live = cluster.startStub("stock");
    node.register(ServiceInstance.builder("stock").zone("near").port(Ports.free()).build());

    assertEquals(live.name(), stock.reserve("book"));
  }
}
