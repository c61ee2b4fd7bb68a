package io.paceline.testkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.spring.PacelineAutoConfiguration;
import io.paceline.spring.PacelineCustomizer;
import io.paceline.spring.PacelineLifecycle;
import io.paceline.testkit.TestCluster;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * These tests run in a fixed order, because they check which state carries over from one test to
 * the next.
 */
@Timeout(120)
@SpringBootTest(args = "--paceline.join=127.0.0.1:1")
@WithTestCluster
@TestMethodOrder(OrderAnnotation.class)
class WithTestClusterTest {
  private static final Set<String> applications = new HashSet<>();

  @Autowired private PacelineLifecycle lifecycle;

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration(PacelineAutoConfiguration.class)
  static class Shop {
    @Bean
    PacelineCustomizer inProduction() {
      return builder ->
          PacelineInternals.customizeGossip(
              builder, gossip -> gossip.cluster("production").key(new byte[16]));
    }
  }

  @Test
  @Order(1)
  void the_application_finds_the_stubs(TestCluster cluster) {
    applications.add(cluster.application().name());
    cluster.startStub("orders");

    assertThat(lifecycle.paceline().catalog().lookup("orders").entries()).hasSize(1);
  }

  @Test
  @Order(2)
  void the_next_test_reuses_the_application_but_not_the_stubs(TestCluster cluster) {
    applications.add(cluster.application().name());

    assertThat(applications).hasSize(1);
    assertThat(lifecycle.paceline().catalog().lookup("orders").isAbsent()).isTrue();
    cluster.application().crash();
  }

  @Test
  @Order(3)
  void a_crashed_application_is_replaced(TestCluster cluster) {
    assertThat(cluster.application().isRunning()).isTrue();
    assertThat(lifecycle.paceline()).isSameAs(cluster.application().paceline());
  }
}
