package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.internal.wiring.Closer;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Starts members on a host where encrypted gossip, as in Docker Swarm, has the seed's port. */
final class PortConflictTest {
  @AutoClose private final Closer closer = new Closer();

  private Paceline start(Paceline.Builder builder) throws IOException {
    Paceline member = builder.start();
    closer.<AutoCloseable>add(member::abort);
    return member;
  }

  private String startSwarm() throws IOException {
    Paceline swarm = start(Paceline.builder().bind("127.0.0.1:0").key("cg8StVXbQJ0gPvMd9o7yrg=="));
    return "127.0.0.1:" + swarm.gossip().orElseThrow().address().getPort();
  }

  private static void awaitLookupError(Paceline member, String... texts) {
    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> member.service("orders").await(Duration.ZERO))
                    .hasMessageContainingAll(texts));
  }

  @Test
  void a_member_that_lost_its_port_says_so_and_how_to_choose_another() throws IOException {
    String seed = startSwarm();
    Paceline shop = start(Paceline.builder().join(seed));

    awaitLookupError(
        shop, seed + ": another program has this port", "choose another port in 'join'");
    assertThat(shop.catalog().snapshot().freshness().reason()).doesNotContain("same key");
  }

  @Test
  void a_member_without_a_key_is_not_told_to_compare_keys() throws IOException {
    String seed = startSwarm();
    Paceline shop = start(Paceline.builder().bind("127.0.0.1:0").join(seed));

    awaitLookupError(shop, seed + ": another program has this port", "whose key this one lacks");
    assertThat(shop.catalog().snapshot().freshness().reason()).doesNotContain("same key");
  }

  @Test
  void a_member_with_a_key_suspects_the_keys_and_the_port() throws IOException {
    String seed = startSwarm();
    Paceline shop = start(Paceline.builder().bind("127.0.0.1:0").key("A".repeat(32)).join(seed));

    awaitLookupError(shop, seed, "same key", "gossip port");
  }
}
