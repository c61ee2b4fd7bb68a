package io.paceline.gossip.internal.engine;

import static io.paceline.gossip.internal.engine.DialingEngine.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.gossip.internal.message.PeerAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the catalog of a member without peers says about its seeds. */
class DiagnosisTest {
  private static final PeerAddress SEED = address(2);

  private final DialingEngine a = new DialingEngine(1);

  private void start(PeerAddress... seedAddresses) {
    a.dns.put("seed", List.of(seedAddresses));
    a.command(new Command.ExpectCluster(true, PreviousRun.NONE));
    a.command(new Command.Join(List.of("seed")));
  }

  @Test
  void a_hung_seed_is_named_from_the_start_until_it_responds() {
    start(SEED);
    a.pass(Duration.ofSeconds(1));
    assertThat(a.freshness().reason()).endsWith("; waiting for seed seed");

    String failure = "could not join " + SEED + ": it does not respond";
    a.pass(Duration.ofSeconds(10));
    assertThat(a.freshness().reason()).contains(failure);

    a.pass(ClusterSearch.TIMEOUT);
    assertThat(a.catalog().service("shop").isAbsent()).isTrue();
    assertThat(a.catalog().problem().orElseThrow()).contains(failure, "breakpoint");
    assertThat(a.catalog().problem()).isEqualTo(a.joinProblem());

    a.appears("b", SEED);
    a.pass(Duration.ofSeconds(6));
    assertThat(a.catalog().problem()).isEmpty();
  }

  @Test
  void an_unresolvable_seed_is_still_named_in_a_cluster_of_one() {
    start();
    a.pass(ClusterSearch.TIMEOUT.plusSeconds(1));
    assertThat(a.freshness().isCurrent()).isTrue();
    assertThat(a.catalog().problem()).contains("this member is alone: could not resolve seed seed");
  }

  @Test
  void a_hung_address_is_named_rather_than_a_refusing_one_and_retries_change_no_snapshot() {
    a.refuses(SEED);
    start(SEED, address(3), address(4));
    a.pass(Duration.ofMinutes(1));
    CatalogSnapshot first = a.catalog();
    assertThat(first.problem().orElseThrow()).contains(address(3) + ": it does not respond");

    a.pass(Duration.ofMinutes(5));
    assertThat(a.catalog()).isSameAs(first);
  }

  @Test
  void a_rejection_is_named_even_after_that_seed_has_stopped_responding() {
    a.hasOtherKey(address(3));
    start(SEED, address(3));
    a.pass(Duration.ofSeconds(1));
    a.closesConnections(address(3));
    a.pass(Duration.ofMinutes(1));
    assertThat(a.freshness().reason()).contains(address(3).toString(), "whose key this one lacks");
  }

  @Test
  void a_member_that_has_lost_its_peers_explains_that_to_lookups_but_is_healthy() {
    a.appears("b", SEED);
    start(SEED);
    a.pass(Duration.ofSeconds(10));
    a.vanishes(SEED);
    a.pass(Duration.ofMinutes(2));
    assertThat(a.catalog().problem().orElseThrow()).startsWith("this member is alone");
    assertThat(a.joinProblem()).isEmpty();
  }

  @Test
  void a_member_that_is_its_own_only_seed_has_no_problem() {
    start(address(1));
    a.pass(Duration.ofMinutes(1));
    assertThat(a.catalog().problem()).isEmpty();
  }
}
