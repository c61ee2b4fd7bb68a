package io.paceline.gossip.swim;

import io.paceline.gossip.message.Ack;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pings processes by name and address: only the one that has the name and advertises the address
 * acks. It tells whether a member is still there when its name is claimed at another address.
 *
 * <p>memberlist believes a claim from elsewhere at once after a leave, so that a forged leave and a
 * forged alive together move a healthy member to an address of the forger's choice; after a failure
 * it does not believe it for a fixed time; and of an alive member never, so that a process that was
 * restarted elsewhere is taken for an intruder. Here silence at the old address lets the claim
 * through, and nothing else does.
 */
final class AddressChallenges {
  private static final int CHALLENGES_MAX = 256;

  private final PendingPings pings;
  private final Set<String> challenged = new HashSet<>(); // looked up, never iterated

  /** Is told once what came of a ping. */
  @FunctionalInterface
  interface Outcome {
    /**
     * The ping is over.
     *
     * @param ack null if none came in time
     */
    void accept(long nowNanos, @Nullable Ack ack);
  }

  AddressChallenges(PendingPings pings) {
    this.pings = pings;
  }

  /**
   * Asks, unless that name is being asked already.
   *
   * @param tcp whether to ask over TCP as well: a lost datagram must not look like silence
   * @param patienceNanos how long to wait for an answer
   * @return false if nothing was done
   */
  boolean begin(
      long nowNanos,
      String name,
      PeerAddress address,
      boolean tcp,
      long patienceNanos,
      Outcome outcome) {
    if (challenged.size() >= CHALLENGES_MAX || !challenged.add(name)) {
      return false;
    }
    PendingPing ping = pings.addForAddress(name, address);
    ping.sendUdp();
    if (tcp) {
      ping.sendTcp();
    }
    ping.whenAcked((now, from, ack) -> end(now, ping, ack, outcome));
    ping.timeoutAt(nowNanos + patienceNanos, now -> end(now, ping, null, outcome));
    return true;
  }

  private void end(long nowNanos, PendingPing ping, @Nullable Ack ack, Outcome outcome) {
    ping.end();
    challenged.remove(ping.message().node());
    outcome.accept(nowNanos, ack);
  }
}
