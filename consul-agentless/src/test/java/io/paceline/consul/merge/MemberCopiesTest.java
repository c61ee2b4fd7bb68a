package io.paceline.consul.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.ForwardedLookups.PreparedQueryResult;
import io.paceline.consul.FakeMember;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.testing.Promise;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class MemberCopiesTest {
  private static final ServiceInstance WEB = ServiceInstance.builder("web").port(80).build();
  private static final CheckReport CRITICAL =
      CheckReport.builder("c", HealthStatus.CRITICAL).build();
  private static final Function<String, Optional<ClusterMember>> MEMBERS =
      only(
          new FakeMember(
              "peer", Map.of(ClusterMember.ACCESS_TAG, "dc1"), ClusterMember.Status.ALIVE));

  private final MemberHistory history = new MemberHistory();

  @Test
  void copy_at_an_address_that_its_owner_has_left_is_outdated() {
    assertThat(outdatedWithOwnerAt("10.0.0.1")).rejects(copyAt("10.0.0.1"));
    assertThat(outdatedWithOwnerAt("10.0.0.2"))
        .accepts(copyAt("10.0.0.1"))
        .rejects(copyAt("10.0.0.2"));
  }

  @Test
  void copy_may_have_an_address_that_gossip_never_used() {
    assertThat(outdatedWithOwnerAt("10.0.0.1")).rejects(copyAt("192.168.0.1"));
  }

  @Test
  void member_that_is_isolated_keeps_the_copies_of_failed_peers_but_not_as_current() {
    Freshness isolated = Cause.UNAVAILABLE.partial(0, "isolated");
    SnapshotBuilder gossip = new SnapshotBuilder();
    gossip.freshness(isolated);
    ClusterMember failed = new FakeMember("peer", Map.of(), ClusterMember.Status.FAILED);
    MemberCopies copies = new MemberCopies(gossip.snapshot(), only(failed), "local", "", history);
    ServiceEntry copy = copyAt("10.0.0.1");

    assertThat(copies.outdated("web")).rejects(copy);
    assertThat(
            copies.freshnessOfCorrection(ServiceView.of("web", List.of(copy), Freshness.CURRENT)))
        .isEqualTo(isolated);
  }

  @Test
  @Promise("A2")
  void copy_turns_critical_or_drains_with_its_original_and_stays_listed() {
    Instant end = Instant.ofEpochSecond(1_000);
    ServiceView copies = view(copyAt("10.0.0.1"));

    assertThat(withOriginals(WEB.toBuilder().putCheck(CRITICAL)).corrected(copies).entries())
        .extracting(entry -> entry.instance().health())
        .containsExactly(HealthStatus.CRITICAL);
    assertThat(withOriginals(WEB.toBuilder().drainingUntil(end)).corrected(copies).entries())
        .extracting(entry -> entry.instance().drainingUntil())
        .containsExactly(Optional.of(end));
    assertThat(withoutOriginals(Freshness.CURRENT).corrected(copies).entries()).isEmpty();
  }

  @Test
  @Promise("A2")
  void gossip_neither_heals_nor_retags_a_copy_but_knows_that_it_is_behind() {
    ServiceEntry copy = copyAt("10.0.0.1");
    ServiceEntry critical =
        ServiceEntry.of(copy.instance().toBuilder().putCheck(CRITICAL).build(), copy.node());

    assertThat(withOriginals(WEB.toBuilder()).unwritten(view(copy))).isEmpty();
    assertThat(withOriginals(WEB.toBuilder()).unwritten(view(critical))).hasSize(1);
    assertThat(withOriginals(WEB.toBuilder()).corrected(view(critical)).entries())
        .containsExactly(critical);
    MemberCopies retagged = withOriginals(WEB.toBuilder().tags(List.of("primary")));
    assertThat(retagged.unwritten(view(copy))).hasSize(1);
    assertThat(retagged.corrected(view(copy)).entries()).containsExactly(copy);
  }

  @Test
  @Promise("A2")
  void copy_is_omitted_but_not_redirected_when_its_original_has_another_address_or_port() {
    for (ServiceInstance.Builder moved :
        List.of(WEB.toBuilder().address("10.6.6.6"), WEB.toBuilder().port(666))) {
      assertThat(withOriginals(moved).corrected(view(copyAt("10.0.0.1"))).entries()).isEmpty();
    }
  }

  @Test
  void draining_copy_does_not_stand_in_for_a_successor_that_is_not_written() {
    ServiceInstance.Builder draining = WEB.toBuilder().drainingUntil(Instant.ofEpochSecond(1_000));
    MemberCopies copies = withOriginals(draining, WEB.toBuilder().id("successor"));

    ServiceView corrected = copies.corrected(view(copyAt("10.0.0.1")));

    assertThat(copies.lacksExpectedInstance(corrected)).isTrue();
    assertThat(copies.unwritten(corrected)).containsExactly("gossip:peer:successor");
  }

  @Test
  void tags_that_consul_may_override_are_not_compared() {
    ServiceInstance.Builder original = WEB.toBuilder().tags(List.of("own")).enableTagOverride(true);
    assertThat(withOriginals(original).unwritten(view(copyAt("10.0.0.1")))).isEmpty();
  }

  @Test
  void instance_that_acls_may_have_refused_matters_only_if_consul_has_no_healthy_one() {
    MemberCopies copies = withOriginals(WEB.toBuilder());
    ServiceEntry foreign =
        ServiceEntry.of(WEB, NodeEntry.builder("ext", "10.9.9.9", "dc1").build());

    assertThat(copies.unwritten(view(foreign))).isEmpty();
    assertThat(copies.unwritten(view())).hasSize(1);
  }

  @Test
  void services_of_a_consul_agent_that_has_replaced_a_member_need_no_originals() {
    history.update(MEMBERS.apply("peer").orElseThrow());
    ClusterMember agent =
        new FakeMember("peer", Map.of("role", "node"), ClusterMember.Status.ALIVE);
    history.update(agent);
    NodeEntry node = NodeEntry.builder("peer", "10.0.0.1", "dc1").build();
    SnapshotBuilder gossip = new SnapshotBuilder();
    gossip.putNode(node);

    assertThat(
            new MemberCopies(gossip.snapshot(), only(agent), "local", "", history).outdated("web"))
        .rejects(ServiceEntry.of(WEB, node));
  }

  private MemberCopies withOriginals(ServiceInstance.Builder... originals) {
    NodeEntry owner = NodeEntry.builder("peer", "10.0.0.1", "dc1").build();
    SnapshotBuilder gossip = new SnapshotBuilder();
    gossip.putNode(owner);
    for (ServiceInstance.Builder original : originals) {
      gossip.put(ServiceEntry.of(original.build(), owner));
    }
    return new MemberCopies(gossip.snapshot(), MEMBERS, "local", "", history);
  }

  private static Function<String, Optional<ClusterMember>> only(ClusterMember member) {
    return name -> Optional.of(member).filter(one -> one.name().equals(name));
  }

  private static ServiceView view(ServiceEntry... copies) {
    return ServiceView.of("web", List.of(copies), Freshness.CURRENT);
  }

  @Test
  void prepared_query_is_corrected_unless_it_has_failed_over() {
    MemberCopies copies = withoutOriginals(Freshness.CURRENT);
    ServiceEntry copy = copyAt("10.0.0.1");
    NodeEntry sameName =
        NodeEntry.builder(copy.node().name(), "10.2.0.1", "dc2").meta(copy.node().meta()).build();
    PreparedQueryResult failedOver = selecting(ServiceEntry.of(copy.instance(), sameName));

    assertThat(copies.corrected(selecting(copy)).entries()).isEmpty();
    assertThat(copies.corrected(selecting(copy)).freshness().isUnknown()).isTrue();
    assertThat(copies.corrected(failedOver)).isEqualTo(failedOver);
  }

  @Test
  void prepared_query_that_stale_gossip_contradicts_is_stale() {
    Freshness isolated = Cause.UNAVAILABLE.partial(0, "isolated");
    ServiceEntry copy = copyAt("10.0.0.1");

    assertThat(withoutOriginals(isolated).corrected(selecting(copy)))
        .isEqualTo(new PreparedQueryResult(List.of(copy), Optional.empty(), isolated));
  }

  @Test
  @Promise("A2")
  void member_withdraws_its_own_copies_before_it_has_found_its_cluster() {
    Freshness joining = Cause.LOADING.unknown("joining");
    ServiceEntry copy = copyAt("10.0.0.1");

    assertThat(withoutOriginals(joining, "peer").outdated("web")).accepts(copy);
    assertThat(withoutOriginals(joining, "local").outdated("web")).rejects(copy);
  }

  private MemberCopies withoutOriginals(Freshness freshness) {
    return withoutOriginals(freshness, "local");
  }

  private MemberCopies withoutOriginals(Freshness freshness, String localName) {
    SnapshotBuilder gossip = new SnapshotBuilder();
    gossip.putNode(NodeEntry.builder("peer", "10.0.0.1", "dc1").build());
    gossip.freshness(freshness);
    return new MemberCopies(gossip.snapshot(), MEMBERS, localName, "", history);
  }

  private static PreparedQueryResult selecting(ServiceEntry entry) {
    return new PreparedQueryResult(List.of(entry), Optional.empty(), Freshness.CURRENT);
  }

  private Predicate<ServiceEntry> outdatedWithOwnerAt(String address) {
    NodeEntry owner = NodeEntry.builder("peer", address, "dc1").build();
    SnapshotBuilder gossip = new SnapshotBuilder();
    gossip.putNode(owner);
    gossip.put(ServiceEntry.of(WEB.toBuilder().node("peer").build(), owner));
    history.update(owner);
    return new MemberCopies(gossip.snapshot(), MEMBERS, "local", "", history).outdated("web");
  }

  private static ServiceEntry copyAt(String address) {
    NodeEntry node =
        NodeEntry.builder("paceline-peer", address, "dc1")
            .meta(Map.of("agentless", "paceline", "gossip", "", "member", "peer"))
            .build();
    return ServiceEntry.of(WEB.toBuilder().node(node.name()).build(), node);
  }
}
