package io.paceline.gossip.internal.storage;

import java.util.ArrayList;
import java.util.List;

/**
 * The contents of the {@code peers} file, which has one line per {@link RememberedPeer} and a
 * one-word line for each flag that is set.
 *
 * @param last whether this node was the last one running, meaning that it had peers and none of
 *     them can still be running
 * @param left whether this node has left the cluster that these peers belong to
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
