package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.wan.engine.WanMessage.PoolState;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Update;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state that an engine restores at its start: the shared state of its pool, and the datacenters
 * that it knew before a restart, with the names that they exported. It is stored as lines, each a
 * message in Base64. Immutable.
 */
public final class WanMemory {
  private static final int RANDOM_BITS = 20;

  final PoolState poolState;
  final List<Route> routes;

  /** The exported names, by datacenter. */
  final Map<String, Set<String>> directories;

  /** The Unix time in milliseconds at which this state was restored, or 0. It is not stored. */
  final long restoredMillis;

  WanMemory(PoolState poolState, List<Route> routes, Map<String, Set<String>> directories) {
    this(poolState, routes, directories, 0);
  }

  private WanMemory(
      PoolState poolState,
      List<Route> routes,
      Map<String, Set<String>> directories,
      long restoredMillis) {
    this.restoredMillis = restoredMillis;
    this.directories = directories;
    this.poolState = poolState;
    this.routes = routes;
  }

  /**
   * Restores the lines that were passed to {@link WanOutbox#store}. Without them, the member
   * proposes a new pool ID. An ID begins with the time, so the lowest ID in a pool is the oldest.
   *
   * @param lines empty at a first start; a line of another format is ignored
   */
  public static WanMemory restore(List<String> lines, long epochMillis, RandomGenerator random) {
    long poolId = (epochMillis << RANDOM_BITS) | random.nextInt(1 << RANDOM_BITS);
    PoolState poolState = new PoolState(poolId, 0, Map.of());
    List<Route> routes = new ArrayList<>();
    Map<String, Set<String>> directories = new TreeMap<>();
    for (String line : lines) {
      WanMessage message = parse(line);
      if (message instanceof PoolState stored) {
        poolState = stored;
      } else if (message instanceof Route route) {
        routes.add(route);
      } else if (message instanceof Update part) {
        directories
            .computeIfAbsent(part.topic().datacenter(), first -> new TreeSet<>())
            .addAll(part.entries().keySet());
      }
    }
    return new WanMemory(poolState, List.copyOf(routes), directories, epochMillis);
  }

  boolean hasContentOf(WanMemory other) {
    return poolState.equals(other.poolState)
        && routes.equals(other.routes)
        && directories.equals(other.directories);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(format(poolState)));
    routes.forEach(route -> lines.add(format(route)));
    for (Map.Entry<String, Set<String>> directory : directories.entrySet()) {
      String datacenter = directory.getKey();
      TopicName topic = new TopicName(datacenter, TopicName.DIRECTORY, datacenter);
      for (var part : TopicContent.split(TopicContent.directory(directory.getValue()))) {
        lines.add(format(new Update(topic, 0, false, false, 0, part)));
      }
    }
    return lines;
  }

  private static String format(WanMessage message) {
    return Base64.getEncoder().encodeToString(WanCodec.encode(message).toByteArray());
  }

  private static @Nullable WanMessage parse(String line) {
    try {
      return WanCodec.decode(Bytes.wrap(Base64.getDecoder().decode(line)));
    } catch (IllegalArgumentException | WireFormatException e) {
      return null;
    }
  }
}
