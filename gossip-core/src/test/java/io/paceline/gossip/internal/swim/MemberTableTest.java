package io.paceline.gossip.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.testing.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemberTableTest {
  private final MemberTable table = new MemberTable(new Random(1));

  private void put(String name, SwimState state) {
    table.put(
        new SwimMember(name, TestEngine.address(name), Bytes.EMPTY, Versions.SERF, 1, state, 0));
  }

  @Test
  @Promise("M19")
  void every_member_is_selected_once_before_any_is_repeated() {
    for (String name : List.of("a", "b", "c", "d", "e", "f", "g")) {
      put(name, SwimState.ALIVE);
    }
    put("x", SwimState.DEAD);
    List<String> selected = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      table
          .nextGossipTargets(3, member -> member.state().isUp())
          .forEach(member -> selected.add(member.name()));
    }
    assertThat(selected).hasSize(21);
    assertThat(selected.subList(0, 7)).doesNotHaveDuplicates();
    assertThat(selected).allMatch(name -> Collections.frequency(selected, name) == 3);
  }

  @Test
  void each_member_is_selected_once_if_few_pass_the_filter() {
    put("a", SwimState.ALIVE);
    put("b", SwimState.ALIVE);
    assertThat(table.nextGossipTargets(3, member -> true)).hasSize(2).doesNotHaveDuplicates();
    assertThat(table.nextGossipTargets(3, member -> false)).isEmpty();
  }

  @Test
  void rounds_survive_the_removal_of_their_position_and_the_reuse_of_its_slot() {
    put("a", SwimState.ALIVE);
    for (String name : List.of("b", "c", "d", "e", "f", "g", "h", "i")) {
      put(name, SwimState.DEAD);
      assertThat(table.nextGossipTargets(1, member -> member.state().isDown())).hasSize(1);
      assertThat(table.nextToProbe(member -> member.state().isDown())).isEqualTo(table.get(name));
      assertThat(table.purge(1)).extracting(SwimMember::name).containsExactly(name);
      assertThat(table.at(TestEngine.address(name))).isNull();
      assertThat(table.nextGossipTargets(3, member -> true)).containsExactly(table.get("a"));
    }
  }

  @Test
  void dead_members_are_not_skipped_again_by_every_probe() {
    for (int i = 0; i < 1_000; i++) {
      put("m" + i, i % 2 == 0 ? SwimState.ALIVE : SwimState.DEAD);
    }
    List<SwimMember> visited = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      table.nextToProbe(member -> visited.add(member) && member.state().isUp());
    }
    assertThat(visited.size()).isLessThan(3_000);
  }

  @Test
  void a_successor_keeps_the_address_of_a_member_that_fails_afterwards() {
    put("b-old", SwimState.ALIVE);
    put("b-new", SwimState.ALIVE);
    put("b-old", SwimState.SUSPECT);
    put("b-old", SwimState.DEAD);
    table.purge(1);
    assertThat(table.at(TestEngine.B)).isEqualTo(table.get("b-new"));
  }
}
