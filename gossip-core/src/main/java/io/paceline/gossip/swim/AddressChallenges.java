package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Ack;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.HashSet;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a member is still at its address when a message claims the member's name for a
 * different address. Only the process that has the name and advertises the address acks the ping.
 *
 * <p>memberlist accepts a new address immediately after a leave, so a forged leave and a forged
 * alive message can move a healthy member to any address. After a failure, memberlist rejects a new
 * address for a fixed time. For an alive member it always rejects one, which locks out a process
 * that restarted elsewhere. Here a new address is accepted only if the old one does not ack.
 */
final class AddressChallenges {
  private static final int CHALLENGES_MAX = 256;

  private final PendingPings pings;
  private final Set<String> challenged = new HashSet<>();

  AddressChallenges(PendingPings pings) {
    this.pings = pings;
  }

  /**
   * Sends the ping, unless one is pending for that name.
   *
   * @param tcp whether to ping over TCP as well, so that a lost datagram does not decide the result
   * @param waitNanos how long to wait for the ack, unless the round trip requires longer
   * @return false if no ping was sent
   */
  boolean begin(
      long nowNanos,
      String name,
      PeerAddress address,
      boolean tcp,
      long waitNanos,
      ObjLongConsumer<PingResult> outcome) {
    if (challenged.size() >= CHALLENGES_MAX || !challenged.add(name)) {
      return false;
    }
    PendingPing ping = pings.addForAddress(name, address);
    ping.sendUdp();
    if (tcp) {
      ping.sendTcp();
    }
    ping.whenAcked((now, from, ack) -> end(now, ping, ack, outcome));
    long overTcpNanos = 2 * pings.roundTrips().timeoutNanos(name);
    ping.timeoutAt(
        nowNanos + Math.max(waitNanos, overTcpNanos), now -> end(now, ping, null, outcome));
    return true;
  }

  private void end(
      long nowNanos, PendingPing ping, @Nullable Ack ack, ObjLongConsumer<PingResult> outcome) {
    ping.end();
    challenged.remove(ping.message().node());
    outcome.accept(new PingResult(ack, ping.wasRefused()), nowNanos);
  }
}
