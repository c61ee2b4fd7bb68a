package io.paceline.wan.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.common.collect.SortedTree;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.testing.Allocation;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.WanMessage.Gateway;
import java.util.List;
import org.junit.jupiter.api.Test;

class LanPoolTest {
  private static final WanConfig PLAIN = WanConfig.builder().build();
  private static final WanConfig CANDIDATE =
      WanConfig.builder().candidate(true).exports(List.of("web")).join(List.of("west")).build();

  private final Member local = GatewayFixture.member("local", "east", PLAIN);
  private SortedTree<String, Member> members =
      SortedTree.<String, Member>empty().with("local", local);
  private LanPool pool = new LanPool(local, members.values());

  private LanPool put(String name, WanConfig config, MemberStatus status) {
    Member alive = GatewayFixture.member(name, "east", config);
    Member member = Member.builder(name, alive.address()).tags(alive.tags()).status(status).build();
    members = members.with(name, member);
    pool = pool.next(local, members.values());
    return pool;
  }

  @Test
  void a_failed_gateway_is_replaced_and_stays_a_candidate_until_it_is_reaped() {
    List.of("a", "b", "c").forEach(name -> put(name, CANDIDATE, MemberStatus.ALIVE));
    Gateway first = pool.gateways().get(0);

    put(first.name(), CANDIDATE, MemberStatus.FAILED);

    assertThat(pool.gateways()).hasSize(2).doesNotContain(first);
    assertThat(pool.members()).isEqualTo(3);
    assertThat(pool.contains(first.id())).isTrue();
    LanPool reaped = pool.next(local, members.without(first.name()).values());
    assertThat(reaped.contains(first.id())).isFalse();
  }

  @Test
  void a_setting_lasts_until_the_last_member_with_it_has_left() {
    List.of("a", "b").forEach(name -> put(name, CANDIDATE, MemberStatus.ALIVE));
    put("a", CANDIDATE, MemberStatus.LEFT);
    put("b", CANDIDATE, MemberStatus.FAILED);
    assertThat(pool.exports()).containsExactly(ExportRule.parse("web"));
    assertThat(pool.joins()).hasSize(1);

    put("b", CANDIDATE, MemberStatus.LEFT);
    assertThat(pool.exports()).isEmpty();
    assertThat(pool.joins()).isEmpty();
  }

  @Test
  void a_datacenter_is_listed_while_any_candidate_that_has_not_left_lists_it() {
    WanConfig old = CANDIDATE.toBuilder().datacenters(List.of("East", "West", "south")).build();
    WanConfig next = CANDIDATE.toBuilder().datacenters(List.of("west", "north")).build();
    put("plain", PLAIN.toBuilder().datacenters(List.of("ignored")).build(), MemberStatus.ALIVE);

    assertThat(put("a", old, MemberStatus.LEFT).remoteDatacenters())
        .as("without another candidate")
        .containsOnly("west", "south");
    assertThat(put("b", next, MemberStatus.ALIVE).remoteDatacenters())
        .containsOnly("west", "north");
    assertThat(put("a", old, MemberStatus.FAILED).remoteDatacenters())
        .containsOnly("west", "north", "south");
  }

  @Test
  void a_member_that_changes_its_datacenter_drops_the_former_gateways() {
    put("a", CANDIDATE, MemberStatus.ALIVE);
    Member moved = GatewayFixture.member("local", "north", PLAIN);

    LanPool north = pool.next(moved, members.with("local", moved).values());

    assertThat(north.gateways()).isEmpty();
    assertThat(north.members()).isEqualTo(1);
  }

  @Test
  void a_change_does_not_read_all_members() throws Exception {
    for (int i = 0; i < 5_000; i++) {
      put("n" + i, CANDIDATE, MemberStatus.ALIVE);
    }
    Allocation.within(32_000, () -> put("n" + members.size(), CANDIDATE, MemberStatus.ALIVE));
    assertThat(pool.members()).isEqualTo(members.size());
  }
}
