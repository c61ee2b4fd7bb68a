package io.paceline.gossip.engine;

import io.paceline.gossip.message.PeerAddress;
import java.util.List;

/**
 * What a node remembers about its cluster from before the restart.
 *
 * @param peers the former peers, starting with those most likely to be running
 */
public record PreviousRun(Kind kind, List<Peer> peers) {
  /** The value used when the node has no data directory. */
  public static final PreviousRun UNKNOWN = new PreviousRun(Kind.UNKNOWN, List.of());

  /** How the previous run ended. */
  public enum Kind {
    /** No peer is stored, so this may be the first start or a restart. */
    UNKNOWN,
    /** The node belonged to a cluster, possibly as its last remaining member. */
    MEMBER,
    /** The node was a member of a cluster, and has left it. */
    LEFT
  }

  /**
   * A former peer, and its last address.
   *
   * @param mayRun false if the node had accepted that this peer has failed
   */
  public record Peer(String name, PeerAddress address, boolean mayRun) {}

  public PreviousRun {
    peers = List.copyOf(peers);
  }

  boolean hadCluster() {
    return kind == Kind.MEMBER || kind == Kind.LEFT;
  }
}
