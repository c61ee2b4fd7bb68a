package io.paceline.gossip.engine;

import io.paceline.gossip.message.IndirectPing;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.Ping;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the pings of one packet, and reports those that come from another address than they name.
 */
final class PingFilter {
  /**
   * Direct and indirect pings of one packet. Peers send one; a full packet would cause hundreds of
   * acks.
   */
  static final int PINGS_MAX = 16;

  private final Outbox out;

  PingFilter(Outbox out) {
    this.out = out;
  }

  /** The messages of a packet, without the pings beyond the limit. */
  List<Message> accepted(PeerAddress from, List<Message> parts) {
    List<Message> accepted = new ArrayList<>(parts.size());
    int pings = 0;
    for (Message part : parts) {
      if (part instanceof Ping ping && ping.advertisesOtherIp(from)) {
        out.fault(
            "member advertises an address that it does not send from",
            from,
            ping.sourceNode() + " advertises " + ping.source());
      }
      if ((part instanceof Ping || part instanceof IndirectPing) && ++pings > PINGS_MAX) {
        out.fault("ping dropped: too many in one packet", from, "");
      } else {
        accepted.add(part);
      }
    }
    return accepted;
  }
}
