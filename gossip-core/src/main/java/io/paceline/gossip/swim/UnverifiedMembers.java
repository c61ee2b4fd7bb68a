package io.paceline.gossip.swim;

import static java.util.Objects.requireNonNull;

import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.gossip.message.Message.Alive;
import io.paceline.gossip.message.Message.Dead;
import io.paceline.gossip.message.Message.IndirectPing;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Versions;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks newly announced members that have yet to ack a ping. Without a key a non-member can invent
 * thousands of members; each would be probed and gossiped to, and real failures would be noticed
 * late. So an unverified name does not enter the member table or count toward the cluster size, and
 * is neither broadcast nor shown. The candidate becomes a member when it first acks, and is
 * forgotten if it never does. With a key, the ping keeps a replayed message from bringing back a
 * former member (rule M9). A member that was declared dead returns the same way (rule M9).
 *
 * <p>A candidate is pinged several times, in the same way as in a probe: directly, then indirectly
 * and over TCP. The second stage is rate-limited, so that a non-member cannot cause more packets
 * than it sends.
 *
 * <p>A member still acks for a moment after it has left. So a leave that overtakes the ack is held
 * back, and is applied after the ack.
 */
final class UnverifiedMembers {
  private static final int ATTEMPTS_MAX = 3;

  private record Key(String name, PeerAddress address) {}

  private static final class Candidate {
    private final Key key;
    private final PendingPing ping;
    private final ObjLongConsumer<Alive> onConfirmed;
    private Alive claim;
    private int attempts;

    Candidate(Key key, PendingPing ping, ObjLongConsumer<Alive> onConfirmed, Alive claim) {
      this.key = key;
      this.ping = ping;
      this.onConfirmed = onConfirmed;
      this.claim = claim;
    }
  }

  /** The state shared by all candidates with the same name. */
  private static final class Name {
    private int candidates;
    private @Nullable Dead leave;
  }

  private final SwimCore core;
  private final ObjLongConsumer<Dead> onLeave;
  private final PendingPings pings;
  private final TokenBucket names = new TokenBucket(SwimLimits.UNVERIFIED_MEMBERS_PER_SECOND);
  private final TokenBucket forwarded = new TokenBucket(SwimLimits.FORWARDED_MEMBERS_PER_SECOND);
  private final TokenBucket fallbacks = new TokenBucket(SwimLimits.UNVERIFIED_FALLBACKS_PER_SECOND);
  private final Map<Key, Candidate> asked = new HashMap<>();
  private final Map<String, Name> byName = new HashMap<>();

  /**
   * Creates an empty set. The callback {@code onLeave} receives each leave that was held back, and
   * the time.
   */
  UnverifiedMembers(SwimCore core, PendingPings pings, ObjLongConsumer<Dead> onLeave) {
    this.core = core;
    this.onLeave = onLeave;
    this.pings = pings;
  }

  /**
   * Returns whether a claim needs no ping, because it comes from a peer that has admitted the
   * member. In a large cluster, a joiner would otherwise receive thousands of pings within a second
   * (rule M14).
   *
   * @param sender where the packet came from; null for a push/pull
   */
  boolean acceptsForwarded(long nowNanos, @Nullable PeerAddress sender, Alive claim) {
    if (sender == null || sender.equals(claim.address()) || core.isSmallCluster()) {
      return false;
    }
    SwimMember peer = core.table.at(sender);
    return peer != null
        && peer.state() == SwimState.ALIVE
        && core.delegate.kindOf(peer.meta()).isPaceline()
        && (core.admission.isAuthenticated() || forwarded.tryTake(nowNanos));
  }

  boolean isEmpty() {
    return asked.isEmpty();
  }

  /** Defers a leave if the member is still being verified, and returns whether it was deferred. */
  boolean holdBack(Dead leave) {
    Name name = byName.get(leave.node());
    if (name != null && (name.leave == null || leave.incarnation() > name.leave.incarnation())) {
      name.leave = leave;
    }
    return name != null;
  }

  /**
   * Pings the claimed name at its address, unless that claim is already being verified or too many
   * verifications are in progress.
   */
  void verify(long nowNanos, Alive claim, ObjLongConsumer<Alive> onConfirmed) {
    Key key = new Key(claim.node(), claim.address());
    Candidate known = asked.get(key);
    if (known != null) {
      known.claim = claim.incarnation() > known.claim.incarnation() ? claim : known.claim;
    } else if (asked.size() >= SwimLimits.UNVERIFIED_MEMBERS_MAX || !isWithinRate(nowNanos)) {
      core.counters.increment(SwimCounter.UNVERIFIED_MEMBERS_REFUSED);
    } else {
      Candidate candidate =
          new Candidate(key, pings.addUnguessable(key.name, key.address), onConfirmed, claim);
      asked.put(key, candidate);
      byName.computeIfAbsent(key.name, first -> new Name()).candidates++;
      candidate.ping.whenAcked((now, from, ack) -> onAck(now, candidate));
      attempt(nowNanos, candidate);
    }
  }

  /**
   * Applies the rate limit, unless gossip is encrypted. With encryption, only members can send
   * names, so all members of a healed partition are pinged at once.
   */
  private boolean isWithinRate(long nowNanos) {
    return core.admission.isAuthenticated() || names.tryTake(nowNanos);
  }

  private void attempt(long nowNanos, Candidate of) {
    if (of.attempts == ATTEMPTS_MAX) {
      end(of);
      core.counters.increment(SwimCounter.UNVERIFIED_MEMBERS_EXPIRED);
      releaseLeave(nowNanos, of.key.name);
      return;
    }
    of.attempts++;
    of.ping.sendUdp();
    long timeoutNanos = pings.roundTrips().probeTimeoutNanos(of.key.name);
    of.ping.timeoutAt(nowNanos + timeoutNanos, now -> onDirectTimeout(now, of));
  }

  private void onDirectTimeout(long nowNanos, Candidate of) {
    if (fallbacks.tryTake(nowNanos)) {
      fallback(of);
    }
    SwimConfig.Probe probe = core.config.probe();
    long restNanos = probe.interval().toNanos() - probe.timeout().toNanos();
    of.ping.timeoutAt(nowNanos + restNanos, now -> attempt(now, of));
  }

  private void fallback(Candidate of) {
    IndirectPing request = of.ping.indirect(false);
    for (SwimMember helper :
        core.table.random(
            core.config.probe().indirectChecks(),
            MemberTable.othersIn(SwimState.ALIVE, core.localName))) {
      core.out.packet(helper.address(), List.of(request), false);
    }
    if (of.claim.versions().protocolMax() >= Versions.TCP_PING) {
      of.ping.sendTcp();
    }
  }

  private void onAck(long nowNanos, Candidate of) {
    end(of);
    of.onConfirmed.accept(of.claim, nowNanos);
    releaseLeave(nowNanos, of.key.name);
  }

  /**
   * Releases the leave that was held back, when a candidate's verification ends. If other
   * candidates have the same name, the leave may be held back again.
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

  private void end(Candidate of) {
    asked.remove(of.key);
    of.ping.end();
  }
}
