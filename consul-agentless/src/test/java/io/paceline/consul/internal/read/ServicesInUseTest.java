package io.paceline.consul.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServicesInUseTest {
  private static final Duration IDLE = Duration.ofMinutes(1);

  private long nowNanos = Long.MAX_VALUE - 1;
  private final ServicesInUse inUse = new ServicesInUse(IDLE, () -> nowNanos);
  private final List<String> loaded = new ArrayList<>();

  @Test
  void a_name_expires_once_it_is_no_longer_looked_up() {
    lookUp("web");
    lookUp("db");
    nowNanos += IDLE.toNanos() - 1;
    lookUp("web");
    assertThat(inUse.contains("db")).isTrue();
    nowNanos++;
    assertThat(inUse.contains("db")).isFalse();
    assertThat(inUse.names()).containsExactly("web");
    lookUp("db");
    assertThat(loaded).containsExactly("web", "db", "db");
  }

  @Test
  void a_flood_of_names_is_bounded_and_does_not_displace_a_name_that_is_in_use() {
    lookUp("web");
    lookUp("web");
    for (int i = 0; i < 3 * ServicesInUse.MAX_LOOKUPS; i++) {
      nowNanos++;
      lookUp("random-" + i);
      assertThat(inUse.contains("random-" + i)).isTrue();
    }
    assertThat(inUse.names()).hasSizeLessThanOrEqualTo(ServicesInUse.MAX_LOOKUPS).contains("web");
  }

  private void lookUp(String name) {
    inUse.onLookup(name, loaded::add);
  }
}
