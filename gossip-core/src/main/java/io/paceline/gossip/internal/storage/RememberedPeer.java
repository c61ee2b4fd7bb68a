package io.paceline.gossip.internal.storage;

import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.internal.message.PeerAddress;
import java.net.InetSocketAddress;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * A peer as stored in the data directory, one per line:
 *
 * <pre>{@code
 * 10.0.0.5:7946 up web-1
 * 10.0.0.6:7946 1732440000 web-2
 * }</pre>
 *
 * @param name the peer's name
 * @param address its last known address
 * @param lastSeen when the peer was last alive, to the second, or empty if it still is
 */
record RememberedPeer(String name, PeerAddress address, Optional<Instant> lastSeen) {
  private static final String UP = "up";

  RememberedPeer lastSeenAt(Instant time) {
    return new RememberedPeer(name, address, Optional.of(time));
  }

  String format() {
    String seen = lastSeen.map(at -> Long.toString(at.getEpochSecond())).orElse(UP);
    return address + " " + seen + " " + name;
  }

  /**
   * Parses a line.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static RememberedPeer parse(String line) {
    String[] parts = line.split(" ", 3);
    if (parts.length < 3) {
      throw new IllegalArgumentException("not a peer");
    }
    return new RememberedPeer(parts[2], address(parts[0]), lastSeen(parts[1]));
  }

  private static PeerAddress address(String text) {
    HostAndPort address = HostAndPort.parse(text, PeerAddress.DEFAULT_PORT);
    // Reject host names, which would require a DNS lookup.
    if (!address.isIpAddress()) {
      throw new IllegalArgumentException("not an IP address");
    }
    return PeerAddress.of(new InetSocketAddress(address.host(), address.port()));
  }

  private static Optional<Instant> lastSeen(String text) {
    if (text.equals(UP)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Instant.ofEpochSecond(Long.parseLong(text)));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("not a time", e);
    }
  }
}
