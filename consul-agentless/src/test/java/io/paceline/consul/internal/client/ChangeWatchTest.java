package io.paceline.consul.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.VirtualDriver;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ChangeWatchTest {
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private final ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 1, 1);
  private final VirtualDriver driver = new VirtualDriver(consul, 1);
  private int responses;

  @BeforeEach
  void registerNode() {
    moveNode("10.0.0.1");
  }

  private void moveNode(String address) {
    consul.put("catalog/register", "{Node:a,Address:'%s'}".formatted(address));
  }

  private ChangeWatch watch() {
    return new ChangeWatch(
        driver.servers(), List.of("catalog", "node", "a"), MAX_WAIT, response -> responses++);
  }

  private boolean respondsWithin(Duration time) {
    int before = responses;
    return consul.time().runUntil(() -> responses > before, time);
  }

  @Test
  void notices_changes_after_a_backup_was_restored_between_two_queries() {
    var backup = consul.backup();
    for (int host = 2; host < 20; host++) {
      moveNode("10.0.0." + host);
    }
    try (ChangeWatch watch = watch()) {
      assertThat(respondsWithin(Duration.ofSeconds(5))).isTrue();
      consul.restore(backup);
      consul.time().runFor(Duration.ofSeconds(10));
      assertThat(watch.isWaiting()).isTrue();

      moveNode("10.0.0.99");

      assertThat(respondsWithin(Duration.ofSeconds(5))).isTrue();
    }
  }
}
