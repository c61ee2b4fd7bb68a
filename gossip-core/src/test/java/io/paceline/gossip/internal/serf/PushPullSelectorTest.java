package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.swim.SwimMember;
import io.paceline.testing.Promise;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PushPullSelectorTest {
  private static final int FORMER = 3 * PushPullSelector.MAX_OLD_MEMBERS;

  private final MemberDirectory directory =
      new MemberDirectory(new HeapBudget().open(HeapShare.MEMBERS));
  private final PushPullSelector selector = new PushPullSelector(directory);

  @Test
  @Promise("M17")
  void recent_former_members_are_always_listed_and_older_ones_in_rotation() {
    add("alive", MemberStatus.ALIVE);
    for (int i = 0; i < FORMER; i++) {
      add("pod-" + i, i % 2 == 0 ? MemberStatus.LEFT : MemberStatus.FAILED);
    }
    long recentNanos = PushPullSelector.RECENT.toNanos();
    assertThat(selector.next(recentNanos)).hasSize(FORMER + 1);

    Set<String> seen = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      List<String> names = selector.next(recentNanos + 1).stream().map(MemberEntry::name).toList();
      assertThat(names).contains("alive").hasSize(PushPullSelector.MAX_OLD_MEMBERS + 1);
      seen.addAll(names);
    }
    assertThat(seen).hasSize(FORMER + 1);
  }

  private void add(String name, MemberStatus status) {
    PeerAddress address = new PeerAddress(InetAddress.getLoopbackAddress(), 7946);
    SwimMember swim =
        new SwimMember(name, address, Bytes.EMPTY, Versions.SERF, 1, SwimState.ALIVE, 0);
    directory.put(MemberEntry.of(swim, Map.of(), status, 1));
  }
}
