package io.paceline.gossip.internal.swim;

import static java.util.Objects.requireNonNull;

import io.paceline.common.internal.ratelimit.TokenBucket;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks newly announced members until they ack a ping (our addition, rule M9). Without a gossip
 * key, an outsider could invent thousands of members, and probing and gossiping to all of them
 * would delay the detection of real failures. Unverified candidates are therefore kept out of the
 * member table and the cluster size, and are neither broadcast nor exposed to users. A candidate
 * becomes a member on its first ack and is discarded if it never acks. With a key, verification is
 * still needed to stop a replayed message from resurrecting a former member. Members that were
 * declared dead are verified the same way when they come back.
 *
 * <p>A candidate is pinged several times. As in a probe, each attempt starts with a direct ping and
 * may fall back to indirect and TCP pings. The fallback is rate-limited to prevent traffic
 * amplification by outsiders.
 *
 * <p>If a candidate's leave message arrives before its ack, we apply the leave after the ack. A
 * member keeps acking briefly after it leaves, so we would otherwise admit a member that is already
 * gone.
 */
final class UnverifiedMembers {
  private static final int MAX_ATTEMPTS = 3;

  private record Key(String name, PeerAddress address) {}

  private static final class Candidate {
    private final Key key;
    private final PendingPing ping;
    private final ObjLongConsumer<Alive> onVerified;
    private Alive claim;
    private int attempts;

    Candidate(Key key, PendingPing ping, ObjLongConsumer<Alive> onVerified, Alive claim) {
      this.key = key;
      this.ping = ping;
      this.onVerified = onVerified;
      this.claim = claim;
    }
  }

  /** The state shared by all candidates with the same name. */
  private static final class Name {
    private int candidates;
    private @Nullable Dead leave;
  }

  private final SwimContext context;
  private final ObjLongConsumer<Dead> onLeave;
  private final PendingPings pings;
  private final TokenBucket verifications =
      new TokenBucket(SwimLimits.UNVERIFIED_MEMBERS_PER_SECOND);
  private final TokenBucket forwarded = new TokenBucket(SwimLimits.FORWARDED_MEMBERS_PER_SECOND);
  private final TokenBucket fallbacks = new TokenBucket(SwimLimits.UNVERIFIED_FALLBACKS_PER_SECOND);
  private final Map<Key, Candidate> candidates = new HashMap<>();
  private final Map<String, Name> byName = new HashMap<>();

  /**
   * Creates an empty tracker. When a deferred leave is released, {@code onLeave} is called with the
   * message and the current time.
   */
  UnverifiedMembers(SwimContext context, PendingPings pings, ObjLongConsumer<Dead> onLeave) {
    this.context = context;
    this.onLeave = onLeave;
    this.pings = pings;
  }

  /**
   * Returns whether verification can be skipped because the claim was forwarded by a peer that has
   * already admitted the member. Without this shortcut, a node joining a large cluster would
   * receive thousands of pings within a second (rule M14).
   *
   * @param sender the packet's source address, or null for a push/pull
   */
  boolean acceptsForwarded(long nowNanos, @Nullable PeerAddress sender, Alive claim) {
    if (sender == null || sender.equals(claim.address()) || context.isSmallCluster()) {
      return false;
    }
    SwimMember peer = context.table.at(sender);
    return peer != null
        && peer.state() == SwimState.ALIVE
        && context.delegate.kindOf(peer.meta()).isPaceline()
        && (context.admission.isAuthenticated() || forwarded.tryTake(nowNanos));
  }

  boolean isEmpty() {
    return candidates.isEmpty();
  }

  /** Defers a leave if the member is still being verified, and returns whether it was deferred. */
  boolean deferLeave(Dead leave) {
    Name name = byName.get(leave.node());
    if (name != null && (name.leave == null || leave.incarnation() > name.leave.incarnation())) {
      name.leave = leave;
    }
    return name != null;
  }

  /**
   * Pings the announced member at its claimed address, unless it is already being verified or too
   * many verifications are in progress.
   */
  void verify(long nowNanos, Alive claim, ObjLongConsumer<Alive> onVerified) {
    Key key = new Key(claim.node(), claim.address());
    Candidate known = candidates.get(key);
    if (known != null) {
      known.claim = claim.incarnation() > known.claim.incarnation() ? claim : known.claim;
    } else if (candidates.size() >= SwimLimits.MAX_UNVERIFIED_MEMBERS || !isWithinRate(nowNanos)) {
      context.counters.increment(SwimCounter.UNVERIFIED_MEMBERS_REFUSED);
    } else {
      Candidate candidate =
          new Candidate(key, pings.addUnguessable(key.name, key.address), onVerified, claim);
      candidates.put(key, candidate);
      byName.computeIfAbsent(key.name, _ -> new Name()).candidates++;
      candidate.ping.whenAcked((now, _, _) -> onAck(now, candidate));
      attempt(nowNanos, candidate);
    }
  }

  /**
   * Returns whether the rate limit allows another verification. There is no limit if gossip is
   * encrypted, since only members can then announce names. This lets all members be verified at
   * once when a partition heals.
   */
  private boolean isWithinRate(long nowNanos) {
    return context.admission.isAuthenticated() || verifications.tryTake(nowNanos);
  }

  private void attempt(long nowNanos, Candidate candidate) {
    if (candidate.attempts == MAX_ATTEMPTS) {
      end(candidate);
      context.counters.increment(SwimCounter.UNVERIFIED_MEMBERS_EXPIRED);
      releaseLeave(nowNanos, candidate.key.name);
      return;
    }
    candidate.attempts++;
    candidate.ping.sendUdp();
    long timeoutNanos = pings.roundTrips().probeTimeoutNanos(candidate.key.name);
    candidate.ping.timeoutAt(nowNanos + timeoutNanos, now -> onDirectTimeout(now, candidate));
  }

  private void onDirectTimeout(long nowNanos, Candidate candidate) {
    // The candidate may just be slow, and all members are verifying it at once. If they all added
    // indirect and TCP pings they would flood it, so most wait until their last attempt (rule M14).
    if ((candidate.attempts == MAX_ATTEMPTS || context.isChosenToSend())
        && fallbacks.tryTake(nowNanos)) {
      fallback(candidate);
    }
    SwimConfig.Probe probe = context.config.probe();
    long restNanos = probe.interval().toNanos() - probe.timeout().toNanos();
    candidate.ping.timeoutAt(nowNanos + restNanos, now -> attempt(now, candidate));
  }

  private void fallback(Candidate candidate) {
    IndirectPing request = candidate.ping.indirect(false);
    for (SwimMember helper :
        context.table.random(
            context.config.probe().indirectChecks(),
            MemberTable.othersIn(SwimState.ALIVE, context.localName))) {
      context.out.packet(helper.address(), List.of(request), false);
    }
    if (candidate.claim.versions().protocolMax() >= Versions.TCP_PING) {
      candidate.ping.sendTcp();
    }
  }

  private void onAck(long nowNanos, Candidate candidate) {
    end(candidate);
    candidate.onVerified.accept(candidate.claim, nowNanos);
    releaseLeave(nowNanos, candidate.key.name);
  }

  /**
   * Releases any deferred leave once a candidate's verification ends. The leave may be deferred
   * again if other candidates have the same name.
   */
  private void releaseLeave(long nowNanos, String node) {
    Name name = requireNonNull(byName.get(node));
    Dead leave = name.leave;
    name.leave = null;
    if (--name.candidates == 0) {
      byName.remove(node);
    }
    if (leave != null) {
      onLeave.accept(leave, nowNanos);
    }
  }

  private void end(Candidate candidate) {
    candidates.remove(candidate.key);
    candidate.ping.end();
  }
}
