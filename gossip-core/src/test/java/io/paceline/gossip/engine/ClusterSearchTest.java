package io.paceline.gossip.engine;

import static io.paceline.gossip.engine.DialingEngine.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.snapshot.Cause;
import io.paceline.gossip.message.PeerAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterSearchTest {
  private static final PeerAddress SEED = address(2);

  @Test
  void the_catalog_is_expected_from_the_start_until_the_seeds_have_failed() {
    DialingEngine a = new DialingEngine(1);
    a.dns.put("seed", List.of(SEED));
    a.refuses(SEED);
    a.command(new Command.ExpectCluster(true, 0));
    assertThat(Cause.LOADING.explains(a.freshness())).isTrue();

    a.command(new Command.Join(List.of("seed")));
    a.pass(Duration.ofMillis(10));
    assertThat(Cause.LOADING.explains(a.freshness())).isFalse();
  }

  @Test
  void a_serf_seed_completes_the_catalog_only_when_the_members_that_it_named_are_verified() {
    DialingEngine a = new DialingEngine(1);
    a.dns.put("seed", List.of(SEED));
    a.refuses(SEED);
    a.command(new Command.ExpectCluster(true, 0));
    a.command(new Command.Join(List.of("seed")));
    a.pass(Duration.ofMillis(10));

    a.appears("serf", SEED, "silent");
    a.pushesFrom(SEED);
    a.pass(Duration.ofMillis(10));
    assertThat(a.knows("serf")).isTrue();
    assertThat(a.freshness().isUnknown()).isTrue();

    a.pass(Duration.ofSeconds(5));
    assertThat(a.freshness().isCurrent()).isTrue();
  }
}
