package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.message.PeerAddress;
import java.util.List;

/**
 * Cluster state saved by the node's previous run.
 *
 * @param peers the former peers, ordered from most to least likely to be running
 */
public record PreviousRun(Kind kind, List<Peer> peers) {
  /** The value used when the node has no data directory. */
  public static final PreviousRun UNKNOWN = new PreviousRun(Kind.UNKNOWN, List.of());

  /** How the previous run ended. */
  public enum Kind {
    /** No peers were stored, so this could be either a first start or a restart. */
    UNKNOWN,
    /** The node belonged to a cluster, possibly as its last remaining member. */
    MEMBER,
    /** The node left its cluster. */
    LEFT
  }

  /**
   * A former peer and its last known address.
   *
   * @param mayRun false if the node had already concluded that this peer was down
   */
  public record Peer(String name, PeerAddress address, boolean mayRun) {}

  public PreviousRun {
    peers = List.copyOf(peers);
  }

  boolean hadCluster() {
    return kind == Kind.MEMBER || kind == Kind.LEFT;
  }
}
