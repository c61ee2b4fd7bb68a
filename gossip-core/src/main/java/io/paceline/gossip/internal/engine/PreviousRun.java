package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.message.PeerAddress;
import java.util.List;

/**
 * The peers saved by the node's previous run, which serve as additional seeds.
 *
 * @param left whether the node left their cluster
 * @param peers the former peers, ordered from most to least likely to be running
 */
public record PreviousRun(boolean left, List<Peer> peers) {
  /** The value used when the node has no data directory. */
  public static final PreviousRun NONE = new PreviousRun(false, List.of());

  /** A former peer and its last known address. */
  public record Peer(String name, PeerAddress address) {}

  public PreviousRun {
    peers = List.copyOf(peers);
  }
}
