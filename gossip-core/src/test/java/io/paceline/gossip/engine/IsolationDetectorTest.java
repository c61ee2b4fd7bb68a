package io.paceline.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Promise;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The member has two peers. It loses the first one while it still hears the second. */
class IsolationDetectorTest {
  private final IsolationDetector detector = new IsolationDetector(Duration.ofSeconds(1));

  @Test
  @Promise("F4")
  void earlier_packets_prove_no_contact_once_the_member_can_only_receive() {
    loseFirstPeerAt(second(10));
    assertThat(detector.isolatedSinceNanos()).isEqualTo(second(2));
  }

  @Test
  @Promise("F4")
  void peers_that_die_without_a_response_in_between_are_lost_together() {
    loseFirstPeerAt(second(6));
    loseSecondPeer();
    assertThat(detector.isolatedSinceNanos()).isNotNull();
    assertThat(detector.lostPeers()).containsExactly("a", "b");
  }

  @Test
  void a_response_after_the_first_death_makes_the_second_one_the_crash_of_the_only_peer() {
    loseFirstPeerAt(second(6));
    detector.onResponse(second(7));
    detector.judge(second(7), 1);
    loseSecondPeer();
    assertThat(detector.isolatedSinceNanos()).isNull();
  }

  private void loseFirstPeerAt(long nowNanos) {
    detector.onResponse(second(0));
    detector.onSuspect(second(2), "a");
    detector.onHeard(second(3), "b");
    detector.onDead(nowNanos, "a");
    detector.judge(nowNanos, 1);
  }

  private void loseSecondPeer() {
    detector.onSuspect(second(10), "b");
    detector.judge(second(10), 1);
    detector.onDead(second(14), "b");
    detector.judge(second(14), 0);
  }

  private static long second(int seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}
