package io.paceline.gossip.internal.storage;

import java.util.ArrayList;
import java.util.List;

/**
 * The contents of the {@code peers} file, which has one line per {@link RememberedPeer} and a
 * one-word line if the node has left.
 *
 * @param left whether this node has left the cluster that these peers belong to
 */
record StoredPeers(List<RememberedPeer> peers, boolean left) {
  private static final String LEFT = "left";

  List<String> format() {
    List<String> lines = new ArrayList<>();
    if (left) {
      lines.add(LEFT);
    }
    peers.forEach(peer -> lines.add(peer.format()));
    return lines;
  }

  /**
   * Returns the given line if {@link #parse} accepts it.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static String requireValid(String line) {
    return line.equals(LEFT) ? line : RememberedPeer.parse(line).format();
  }

  static StoredPeers parse(List<String> lines) {
    return new StoredPeers(
        lines.stream().filter(line -> !line.equals(LEFT)).map(RememberedPeer::parse).toList(),
        lines.contains(LEFT));
  }
}
