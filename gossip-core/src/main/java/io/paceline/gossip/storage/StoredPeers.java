package io.paceline.gossip.storage;

import java.util.ArrayList;
import java.util.List;

/**
 * The content of the {@code peers} file: a line for each {@link RememberedPeer}, and a line with
 * one word for each flag that is set.
 *
 * @param last whether the node has had peers, and none of them can still be running
 * @param left whether the node has left the cluster of these peers
 */
record StoredPeers(List<RememberedPeer> peers, boolean last, boolean left) {
  private static final String LAST = "last";
  private static final String LEFT = "left";

  List<String> format() {
    List<String> lines = new ArrayList<>();
    if (last) {
      lines.add(LAST);
    }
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
    return isFlag(line) ? line : RememberedPeer.parse(line).format();
  }

  static StoredPeers parse(List<String> lines) {
    return new StoredPeers(
        lines.stream().filter(line -> !isFlag(line)).map(RememberedPeer::parse).toList(),
        lines.contains(LAST),
        lines.contains(LEFT));
  }

  private static boolean isFlag(String line) {
    return line.equals(LAST) || line.equals(LEFT);
  }
}
