package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Pings a member's known address when a message claims that the member has a different address (our
 * addition, rule M10). A process acks this ping only if both its name and its advertised address
 * match. The new address is accepted only if there is no ack.
 *
 * <p>This differs from memberlist. After a leave, memberlist accepts a new address immediately, so
 * a forged leave followed by a forged alive message can move a healthy member to any address. After
 * a failure, it rejects new addresses for a fixed time. While the member is alive, it always
 * rejects them, locking out a process that has restarted elsewhere.
 */
final class AddressChallenges {
  private static final int MAX_CHALLENGES = 256;

  private final PendingPings pings;
  private final Set<String> challenged = new HashSet<>();

  AddressChallenges(PendingPings pings) {
    this.pings = pings;
  }

  /**
   * Pings the member at the given address, unless a ping for that name is already pending.
   *
   * @param tcp whether to also ping over TCP, in case the datagram is lost
   * @param waitNanos how long to wait for the ack; extended if the round-trip time is high
   * @param outcome receives the ack, or nothing if none arrived in time
   * @return false if no ping was sent
   */
  boolean begin(
      long nowNanos,
      String name,
      PeerAddress address,
      boolean tcp,
      long waitNanos,
      ObjLongConsumer<Optional<Ack>> outcome) {
    if (challenged.size() >= MAX_CHALLENGES || !challenged.add(name)) {
      return false;
    }
    PendingPing ping = pings.addForAddress(name, address);
    ping.sendUdp();
    if (tcp) {
      ping.sendTcp();
    }
    ping.whenAcked((now, _, ack) -> end(now, ping, ack, outcome));
    long overTcpNanos = 2 * pings.roundTrips().timeoutNanos(name);
    ping.timeoutAt(
        nowNanos + Math.max(waitNanos, overTcpNanos), now -> end(now, ping, null, outcome));
    return true;
  }

  private void end(
      long nowNanos, PendingPing ping, @Nullable Ack ack, ObjLongConsumer<Optional<Ack>> outcome) {
    ping.end();
    challenged.remove(ping.message().node());
    outcome.accept(Optional.ofNullable(ack), nowNanos);
  }
}
