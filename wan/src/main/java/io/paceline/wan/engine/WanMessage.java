package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import java.util.List;
import java.util.Map;

/** A message on a link; docs/reference/wire.md has the bytes. */
sealed interface WanMessage {
  /**
   * The first message of each side.
   *
   * @param nonce breaks the tie between two links of the same gateways: the one that was dialed
   *     with the lower nonce stays
   * @param serving whether the sender serves as a gateway
   * @param self the route to the sender's datacenter, with the sender as its only hop
   */
  record Hello(String name, long nonce, boolean serving, Route self, FailoverPolicy policy)
      implements WanMessage {
    String datacenter() {
      return self.datacenter();
    }

    /** Returns the sender's {@link Gateway#id}. */
    long id() {
      return self.origin().id();
    }

    List<Gateway> gateways() {
      return self.pool().gateways();
    }

    boolean isElected() {
      return gateways().stream().anyMatch(gateway -> gateway.id() == id());
    }
  }

  /**
   * What the members of a pool share and store, so that it outlives their gateways. It is sent only
   * within a pool: after the hello, and after each change.
   *
   * @param poolId see {@link PoolInfo#id}
   * @param configVersion see {@link LinkConfig#version}
   * @param joinTargets the datacenter that last responded at each join address
   */
  record PoolState(long poolId, long configVersion, Map<HostAndPort, String> joinTargets)
      implements WanMessage {}

  /** The reason why the sender closes the link. */
  record Refusal(String reason) implements WanMessage {}

  /**
   * Keeps a link open and measures its round trip.
   *
   * @param stampNanos the clock of the side that started the exchange
   * @param roundTripNanos the sender's last measurement, 0 if it has none
   */
  record Heartbeat(boolean ack, long stampNanos, long roundTripNanos) implements WanMessage {}

  /**
   * How the sender reaches a datacenter; replaces its earlier route.
   *
   * @param path from the sender to a gateway of that datacenter; empty withdraws the route
   * @param ageNanos how long the origin's catalog has not been current, or {@link #PARTIAL}; in a
   *     withdrawal, the time since the last contact
   * @param ended in a withdrawal: the datacenter was not cut off, but has left or was unlinked
   * @param separated whether it has ended only for the sender's datacenter, and may still be linked
   *     to others
   */
  record Route(
      String datacenter,
      List<Hop> path,
      long roundTripNanos,
      long ageNanos,
      boolean ended,
      PoolInfo pool,
      boolean separated)
      implements WanMessage {
    /**
     * The special age of a partial catalog, which still receives changes. Its route is ranked last,
     * but is not withdrawn.
     */
    static final long PARTIAL = 1;

    Route(
        String datacenter,
        List<Hop> path,
        long roundTripNanos,
        long ageNanos,
        boolean ended,
        PoolInfo pool) {
      this(datacenter, path, roundTripNanos, ageNanos, ended, pool, false);
    }

    boolean isWithdrawn() {
      return path.isEmpty();
    }

    boolean isStale() {
      return isWithdrawn() || ageNanos > 0;
    }

    Route withdrawn(long sinceNanos, boolean hasEnded) {
      return new Route(datacenter, List.of(), roundTripNanos, sinceNanos, hasEnded, pool);
    }

    Route with(PoolInfo described) {
      return new Route(datacenter, path, roundTripNanos, ageNanos, ended, described, separated);
    }

    Route asSeparation() {
      return new Route(datacenter, List.of(), roundTripNanos, ageNanos, true, pool, true);
    }

    boolean passes(long gateway) {
      return path.stream().anyMatch(hop -> hop.id() == gateway);
    }

    Hop origin() {
      return path.get(path.size() - 1);
    }
  }

  /**
   * The sender knows which datacenters are linked, and has sent a route for each (BGP: End-of-RIB,
   * RFC 4724 section 2). Sent once, within a pool only.
   */
  record EndOfRoutes() implements WanMessage {}

  /**
   * Asks for a topic and its changes; replaces an earlier subscription to it on this link.
   *
   * @param serial returned in updates, so that those of an earlier subscription can be ignored
   * @param fresh whether the response must have been read at the origin after this request
   * @param digest the digest of the subscriber's copy; an equal copy is not sent again
   */
  record Subscribe(TopicName topic, long serial, boolean fresh, long digest)
      implements WanMessage {}

  /** Ends a subscription. */
  record Unsubscribe(TopicName topic) implements WanMessage {}

  /**
   * The response to a subscription, or a later change.
   *
   * @param whole whether the entries replace the copy
   * @param more whether further parts follow; all parts take effect together
   * @param ageNanos 0 while the sender receives the origin's changes, else the age of its copy
   * @param entries by key; an empty value is a removal
   */
  record Update(
      TopicName topic,
      long serial,
      boolean whole,
      boolean more,
      long ageNanos,
      Map<String, Bytes> entries)
      implements WanMessage {}

  /**
   * What a gateway says about its pool.
   *
   * @param id the lowest id that a member of the pool has proposed; see {@link WanMemory}
   * @param alone whether the gateway has just started, and may not have found its pool yet
   */
  record PoolInfo(long id, int members, List<Gateway> gateways, boolean alone, LinkConfig links) {
    /**
     * Returns whether both describe the same pool. A pool that has lost its ID, together with all
     * its members' state, is recognized by a gateway that both lists have.
     */
    boolean isSamePool(PoolInfo other) {
      return id == other.id
          || gateways.stream().anyMatch(own -> other.gateways.stream().anyMatch(own::isSameAgent));
    }

    PoolInfo with(LinkConfig config) {
      return new PoolInfo(id, members, gateways, alone, config);
    }

    PoolInfo with(int memberCount, List<Gateway> listed) {
      return new PoolInfo(id, memberCount, listed, alone, links);
    }
  }

  /**
   * The part of a pool's configuration that decides which datacenters it is linked to (rule X8).
   *
   * @param version orders the configurations of one pool, like the sequence number of a link state
   *     advertisement (RFC 2328 section 12.1.6)
   * @param joined the datacenters that its join addresses lead to, or {@link JoinGraph#UNRESOLVED}
   * @param unlinked the datacenters that it refuses
   */
  record LinkConfig(long version, List<String> joined, List<String> unlinked) {
    LinkConfig withVersionAtLeast(long minimum) {
      return new LinkConfig(Math.max(version, minimum), joined, unlinked);
    }
  }

  /**
   * A gateway as other datacenters dial it.
   *
   * @param id a hash of its name and gossip address, because names repeat across pools
   */
  record Gateway(long id, String name, HostAndPort address) {
    /**
     * Returns whether both have the same name and address. Unlike the ID, these do not depend on
     * the datacenter's name.
     */
    boolean isSameAgent(Gateway other) {
      return name.equals(other.name) && address.equals(other.address);
    }
  }

  /** A gateway on a route. */
  record Hop(long id, String datacenter) {}
}
