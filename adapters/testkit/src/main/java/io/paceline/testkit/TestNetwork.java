package io.paceline.testkit;

import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.transport.PeerRouting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates partitions between test nodes. Partitions are enforced by the sender, because all nodes
 * share one IP address and only the sender can identify both endpoints. It drops packets that would
 * cross a partition, and routes streams through a per-peer {@link StreamRelay}. Thread-safe.
 */
final class TestNetwork implements AutoCloseable {
  private static final int MAIN_SIDE = 0;

  private record Direction(PeerAddress from, PeerAddress to) {}

  private final Map<PeerAddress, Integer> sides = new HashMap<>();
  private final Map<Direction, StreamRelay> relays = new HashMap<>();
  private int lastSide = MAIN_SIDE;
  private boolean closed;

  /** Returns the routing for a new node. After {@link #close}, traffic bypasses the relays. */
  synchronized PeerRouting attach(PeerAddress node) {
    // Clear any partition left over from a stopped node that used the same port.
    sides.remove(node);
    return new PeerRouting() {
      @Override
      public boolean deliversPacket(PeerAddress peer) {
        return connects(node, peer);
      }

      @Override
      public PeerAddress streamAddress(PeerAddress peer) {
        return relayAddress(new Direction(node, peer));
      }
    };
  }

  synchronized void separate(List<PeerAddress> side) {
    int number = ++lastSide;
    side.forEach(node -> sides.put(node, number));
    // Wake the relays, because previously partitioned nodes may now be on the same side.
    notifyAll();
  }

  synchronized void heal() {
    sides.clear();
    notifyAll();
  }

  synchronized boolean connects(PeerAddress a, PeerAddress b) {
    return sides.getOrDefault(a, MAIN_SIDE).equals(sides.getOrDefault(b, MAIN_SIDE));
  }

  private synchronized void awaitConnected(Direction direction) throws InterruptedException {
    while (!connects(direction.from(), direction.to())) {
      wait();
    }
  }

  private synchronized PeerAddress relayAddress(Direction direction) {
    if (closed) {
      return direction.to();
    }
    return relays
        .computeIfAbsent(direction, it -> new StreamRelay(it.to(), () -> awaitConnected(it)))
        .address();
  }

  @Override
  public void close() {
    List<StreamRelay> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(relays.values());
      relays.clear();
      heal();
    }
    // Close the relays outside the lock, because their threads need it in order to exit.
    open.forEach(StreamRelay::close);
  }
}
