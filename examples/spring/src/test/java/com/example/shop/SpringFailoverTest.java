package com.example.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paceline.testkit.TestCluster;
import io.paceline.testkit.TestNode;
import io.paceline.testkit.spring.WithTestCluster;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

// region failover
@SpringBootTest
@WithTestCluster
class SpringFailoverTest {
  @Test
  void calls_survive_a_crash(TestCluster cluster, @Autowired ShopApplication shop) {
    TestNode first = cluster.startStub("orders");
    assertEquals("orders says: " + first.name(), shop.ask());
    TestNode second = cluster.startStub("orders");
    first.crash();
    assertEquals("orders says: " + second.name(), shop.ask());
  }
}
// endregion
