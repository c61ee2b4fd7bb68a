package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Failed;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Joined;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Updated;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ListenerFeedTest {
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<Object> received = Collections.synchronizedList(new ArrayList<>());
  private final ListenerFeed feed = new ListenerFeed(received::add, tasks::add, closed -> {});

  private static Member member(String name, long incarnation) {
    return Members.of(
        name,
        new PeerAddress(InetAddress.getLoopbackAddress(), 1),
        Map.of(),
        MemberStatus.ALIVE,
        false,
        Versions.SERF,
        incarnation);
  }

  private void runAll() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void events_are_delivered_in_order_by_one_task_at_a_time() {
    feed.offer(Joined.of(member("b", 1)));
    feed.offer(Updated.of(member("b", 2)));
    assertThat(tasks).hasSize(1);

    runAll();
    feed.offer(Failed.of(member("b", 2)));
    runAll();

    assertThat(received)
        .containsExactly(
            Joined.of(member("b", 1)), Updated.of(member("b", 2)), Failed.of(member("b", 2)));
  }

  /**
   * After coalescing, a new member is still reported as joined, and a member that has since failed
   * ends up reported as failed.
   */
  @Test
  void events_for_a_blocked_listener_are_coalesced_by_member() {
    feed.offer(Joined.of(member("b", 0)));
    feed.offer(Joined.of(member("c", 0)));
    for (int i = 1; i <= 10 * ListenerFeed.MAX_EVENTS; i++) {
      feed.offer(Updated.of(member("b", i)));
    }
    feed.offer(Failed.of(member("c", 1)));

    runAll();

    assertThat(received).hasSizeLessThanOrEqualTo(ListenerFeed.MAX_EVENTS + 1);
    assertThat(received.get(0)).isInstanceOf(Joined.class);
    assertThat(received.get(received.size() - 1)).isEqualTo(Failed.of(member("c", 1)));
    assertThat(received.get(received.size() - 2))
        .isEqualTo(Updated.of(member("b", 10 * ListenerFeed.MAX_EVENTS)));
  }

  @Test
  void a_closed_feed_delivers_no_events() {
    feed.offer(Joined.of(member("b", 1)));
    feed.close();
    feed.offer(Joined.of(member("c", 1)));

    runAll();

    assertThat(received).isEmpty();
  }

  @Test
  void events_that_the_executor_rejected_are_delivered_later() {
    AtomicBoolean full = new AtomicBoolean(true);
    Executor executor =
        task -> {
          if (full.getAndSet(false)) {
            throw new RejectedExecutionException("full");
          }
          task.run();
        };
    ListenerFeed retried = new ListenerFeed(received::add, executor, closed -> {});

    retried.offer(Joined.of(member("b", 1)));
    retried.offer(Failed.of(member("b", 1)));

    await().until(() -> received.size() == 2);
    assertThat(received).containsExactly(Joined.of(member("b", 1)), Failed.of(member("b", 1)));
  }
}
