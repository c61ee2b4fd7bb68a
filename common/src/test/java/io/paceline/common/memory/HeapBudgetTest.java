package io.paceline.common.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Promise;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {
  private static final long PERCENT = 10_000_000;

  private final HeapBudget budget = new HeapBudget(100 * PERCENT);
  private final HeapAccount replicas = budget.open(HeapShare.REPLICAS);

  @Test
  @Promise("L8")
  void full_shares_get_their_reserves_and_leave_a_fifth_of_the_heap_whichever_fills_first() {
    for (long heapBytes : List.of(32L << 20, 96L << 20, 1L << 30)) {
      List<HeapShare> order = new ArrayList<>(Arrays.asList(HeapShare.values()));
      for (int first = 0; first < order.size(); first++) {
        Collections.rotate(order, 1);
        HeapBudget filled = new HeapBudget(heapBytes);
        for (HeapShare share : order) {
          assertThat(fill(filled.open(share)))
              .isBetween(heapBytes / 100 * share.reservedPercent, share.bytes(heapBytes));
        }
        assertThat(filled.usage().stream().mapToLong(HeapUsage::bytes).sum())
            .isEqualTo(heapBytes / 100 * 78);
      }
    }
  }

  @Test
  void the_catalog_borrows_what_the_others_do_not_use_and_gives_it_back() {
    HeapAccount members = budget.open(HeapShare.MEMBERS);
    members.resize(5 * PERCENT);
    assertThat(fill(replicas)).isEqualTo(46 * PERCENT);
    assertThat(members.tryResize(5 * PERCENT + 1)).isFalse();
    assertThat(members.tryResize(5 * PERCENT - 1)).as("it may always shrink").isTrue();

    members.resize(0);
    assertThat(fill(replicas)).isEqualTo(48 * PERCENT);
    replicas.resize(0);
    assertThat(fill(members)).isEqualTo(10 * PERCENT);
  }

  @Test
  void a_flood_of_connections_leaves_a_large_catalog_room_to_change() {
    replicas.resize(44 * PERCENT);
    assertThat(fill(budget.open(HeapShare.HTTP_CONNECTIONS))).isEqualTo(5 * PERCENT);
    assertThat(replicas.limit()).isEqualTo(46 * PERCENT);
  }

  @Test
  void utilization_is_complete_when_the_largest_sender_is_rejected() {
    FairBudget<String> senders = new FairBudget<>(budget.open(HeapShare.REPLICAS, 1_000));
    senders.take("small", 100);
    senders.take("large", 200);
    assertThat(budget.usage()).contains(new HeapUsage(HeapShare.REPLICAS, 300, 50));

    senders.take("large", senders.room("large"));
    assertThat(budget.usage()).contains(new HeapUsage(HeapShare.REPLICAS, 550, 100));
  }

  private static long fill(HeapAccount account) {
    assertThat(account.tryResize(account.limit())).isTrue();
    assertThat(account.tryResize(account.bytes() + 1)).isFalse();
    return account.bytes();
  }
}
