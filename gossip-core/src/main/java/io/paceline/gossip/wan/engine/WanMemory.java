package io.paceline.gossip.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wan.engine.WanMessage.Identity;
import io.paceline.gossip.wan.engine.WanMessage.Route;
import io.paceline.gossip.wire.WireFormatException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an engine starts with: the id of its pool, and the datacenters that it knew before a
 * restart. It is stored as lines, each a message in Base64. Immutable.
 */
public final class WanMemory {
  private static final int RANDOM_BITS = 20;

  final long poolId;
  final List<Route> routes;

  WanMemory(long poolId, List<Route> routes) {
    this.poolId = poolId;
    this.routes = routes;
  }

  /**
   * Reads what {@link WanOutbox#store} got. Without it, the member proposes a new id. That begins
   * with the time, so the lowest id in a pool is its oldest.
   *
   * @param lines empty at a first start; a line of another format is ignored
   */
  public static WanMemory restore(List<String> lines, long epochMillis, RandomGenerator random) {
    long poolId = (epochMillis << RANDOM_BITS) | random.nextInt(1 << RANDOM_BITS);
    List<Route> routes = new ArrayList<>();
    for (String line : lines) {
      WanMessage message = parse(line);
      if (message instanceof Identity identity) {
        poolId = identity.poolId();
      } else if (message instanceof Route route) {
        routes.add(route);
      }
    }
    return new WanMemory(poolId, List.copyOf(routes));
  }

  List<String> lines() {
    return Stream.<WanMessage>concat(Stream.of(new Identity(poolId)), routes.stream())
        .map(message -> Base64.getEncoder().encodeToString(WanCodec.encode(message).toByteArray()))
        .toList();
  }

  private static @Nullable WanMessage parse(String line) {
    try {
      return WanCodec.decode(Bytes.wrap(Base64.getDecoder().decode(line)));
    } catch (IllegalArgumentException | WireFormatException e) {
      return null;
    }
  }
}
