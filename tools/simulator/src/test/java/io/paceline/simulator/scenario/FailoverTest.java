package io.paceline.simulator.scenario;

import io.paceline.gossip.internal.message.SwimState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Shows how users can test failover without a real network or real delays by running Paceline's
 * production engines in virtual time. Each step is printed as it completes.
 */
class FailoverTest {
  @Test
  void a_client_fails_over_to_the_remaining_instances() {
    // region failover
    Scenario.cluster("shop", "orders-1", "orders-2")
        .register("orders-1", "orders", 8080)
        .register("orders-2", "orders", 8080)
        .converge()
        .expect("shop")
        .finds("orders", "orders-1", "orders-2")
        .crash("orders-1")
        .expect("shop")
        .within(Duration.ofSeconds(30))
        .finds("orders", "orders-2")
        .restart("orders-1")
        .expect("shop")
        .within(Duration.ofSeconds(5))
        .finds("orders", "orders-1", "orders-2");
    // endregion
  }

  @Test
  void a_graceful_leave_causes_no_failed_request() {
    Scenario.cluster("shop", "orders-1", "orders-2")
        .register("orders-1", "orders", 8080)
        .register("orders-2", "orders", 8080)
        .converge()
        .leave("orders-1")
        .expect("shop")
        .within(Duration.ofSeconds(5))
        .finds("orders", "orders-2")
        .hold(Duration.ofSeconds(10))
        .expect("shop")
        .sees("orders-1")
        .as(SwimState.LEFT);
  }

  @Test
  void both_halves_of_a_partition_use_reachable_instances_and_merge_after_it() {
    Scenario.cluster("shop-a", "shop-b", "orders-a", "orders-b")
        .register("orders-a", "orders", 8080)
        .register("orders-b", "orders", 8080)
        .converge()
        .partition("orders-a", "orders-b")
        .expect("orders-a")
        .within(Duration.ofSeconds(60))
        .finds("orders", "orders-a")
        .expect("orders-b")
        .within(Duration.ofSeconds(60))
        .finds("orders", "orders-b")
        .heal()
        .converge()
        .expect("shop-a")
        .finds("orders", "orders-a", "orders-b");
  }

  @Test
  void packet_loss_of_25_percent_causes_no_false_failure() {
    Scenario.cluster(6)
        .register("a", "orders", 8080)
        .converge()
        .lose(0.25)
        .hold(Duration.ofMinutes(10))
        .heal()
        .converge()
        .expect("f")
        .finds("orders", "a");
  }
}
