package io.paceline.gossip.swim;

import io.paceline.gossip.message.Alive;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.ratelimit.TokenBucket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replies to stale suspicions: the sender immediately gets a packet with the refuting incarnation.
 *
 * <p>memberlist drops a stale suspicion silently. All transmissions of the refutation to one peer
 * may be lost. That peer then declares a member dead that the rest of the cluster knows to be
 * alive. With six members and 30 % loss, this happens about once a minute.
 */
final class StaleSuspicionReplies {
  /** Enough for all suspicions that cross a refutation in transit; further ones get no reply. */
  private static final int ANSWERS_PER_SECOND = 128;

  private final SwimCore core;
  private final TokenBucket answers = new TokenBucket(ANSWERS_PER_SECOND);

  StaleSuspicionReplies(SwimCore core) {
    this.core = core;
  }

  /**
   * Sends a peer the current state of a member.
   *
   * @param sender where its message came from; null, or an address that belongs to no alive or
   *     suspect member, gets no reply
   */
  void answer(long nowNanos, @Nullable PeerAddress sender, SwimMember known) {
    SwimMember peer = sender == null ? null : core.table().at(sender);
    if (peer != null
        && core.uses(Mechanism.SUSPICION_REMINDERS)
        && peer.state().isUp()
        && !core.isLocal(peer.name())
        && answers.tryTake(nowNanos)) {
      Alive alive =
          new Alive(
              known.incarnation(), known.name(), known.address(), known.meta(), known.versions());
      core.out().packet(peer.address(), List.of(alive), false);
    }
  }
}
