package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.swim.Counters;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Exchanges network coordinates with peers by piggybacking them on acks. */
final class NetworkCoordinates {
  private final String localName;
  private final Vivaldi vivaldi;
  private final Counters<SerfDrop> drops;
  private CoordinateMap peers = CoordinateMap.EMPTY;
  private @Nullable Bytes payload;
  private @Nullable Set<String> members;

  NetworkCoordinates(String localName, RandomGenerator random, Counters<SerfDrop> drops) {
    this.localName = localName;
    this.vivaldi = new Vivaldi(random);
    this.drops = drops;
  }

  /** Returns the payload for an ack, which is the local coordinate. */
  Bytes ackPayload() {
    if (payload == null) {
      payload = SerfCodec.encodeCoordinate(vivaldi.coordinate());
    }
    return payload;
  }

  /**
   * Updates the coordinates from an ack's payload. The payload is empty if the peer doesn't run
   * Serf.
   */
  void onPingAcked(String peer, long rttNanos, Bytes received) {
    if (received.isEmpty()) {
      return;
    }
    try {
      Coordinate coordinate = SerfCodec.decodeCoordinate(received);
      if (vivaldi.update(peer, coordinate, rttNanos)) {
        payload = null;
        members = peers.containsKey(peer) ? members : null;
        peers = peers.with(peer, coordinate);
      }
    } catch (WireFormatException _) {
      drops.increment(SerfDrop.MALFORMED);
    }
  }

  void forget(String peer) {
    vivaldi.forget(peer);
    members = peers.containsKey(peer) ? null : members;
    peers = peers.without(peer);
  }

  /** Returns the keys of {@link #all}. The same instance is returned until they change. */
  Set<String> members() {
    if (members == null) {
      members = all().keySet();
    }
    return members;
  }

  /**
   * Returns the coordinates of this member and of all peers that acked its pings, keyed by member
   * name.
   */
  Map<String, Coordinate> all() {
    return peers.with(localName, vivaldi.coordinate());
  }

  /**
   * A map of coordinates, ordered by member name. It is a persistent data structure, so readers
   * need not copy it.
   */
  private static final class CoordinateMap extends AbstractMap<String, Coordinate> {
    static final CoordinateMap EMPTY = new CoordinateMap(SortedTree.empty());

    private final SortedTree<String, Entry<String, Coordinate>> tree;

    private CoordinateMap(SortedTree<String, Entry<String, Coordinate>> tree) {
      this.tree = tree;
    }

    CoordinateMap with(String name, Coordinate coordinate) {
      return new CoordinateMap(tree.with(name, Map.entry(name, coordinate)));
    }

    CoordinateMap without(String name) {
      return new CoordinateMap(tree.without(name));
    }

    @Override
    public @Nullable Coordinate get(@Nullable Object key) {
      Entry<String, Coordinate> entry = key instanceof String name ? tree.get(name) : null;
      return entry == null ? null : entry.getValue();
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
      return get(key) != null;
    }

    @Override
    public Set<Entry<String, Coordinate>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return tree.size();
        }

        @Override
        public Iterator<Entry<String, Coordinate>> iterator() {
          return tree.values().iterator();
        }
      };
    }
  }
}
