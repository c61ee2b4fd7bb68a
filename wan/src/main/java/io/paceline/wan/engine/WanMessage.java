package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** A message on a link. See docs/reference/wire.md for the wire format. */
sealed interface WanMessage {
  /**
   * The first message that each side sends.
   *
   * @param nonce breaks the tie if two links connect the same gateways. The link that was dialed
   *     with the lower nonce is kept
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
   * Announces that the sender has learned of a lower {@link PoolInfo#id}. This message is sent only
   * within a pool.
   */
  record PoolId(long id) implements WanMessage {}

  /** Explains why the sender is closing the link. */
  record Refusal(String reason) implements WanMessage {}

  /**
   * Keeps a link alive and measures its round-trip time.
   *
   * @param stampNanos a timestamp from the side that initiated the exchange
   * @param roundTripNanos the sender's latest measurement, or 0 if it has none
   */
  record Heartbeat(boolean ack, long stampNanos, long roundTripNanos) implements WanMessage {}

  /**
   * The sender's routing information for one datacenter. Supersedes the sender's previous
   * announcement for that datacenter.
   */
  sealed interface Announcement extends WanMessage {
    String datacenter();
  }

  /** The state of the catalog that a gateway exports (rule X6). */
  enum OriginState {
    CURRENT,
    /** The catalog is receiving updates from only some members. */
    PARTIAL,
    /** The catalog is not receiving updates. */
    STALE
  }

  /**
   * The sender's route to a datacenter.
   *
   * @param path the hops from the sender to one of that datacenter's gateways; never empty
   * @param ageNanos how long the origin has been {@link OriginState#STALE}
   */
  record Route(List<Hop> path, long roundTripNanos, OriginState state, long ageNanos, PoolInfo pool)
      implements Announcement {
    @Override
    public String datacenter() {
      return origin().datacenter();
    }

    boolean isCurrent() {
      return state == OriginState.CURRENT;
    }

    boolean passes(long gateway) {
      return path.stream().anyMatch(hop -> hop.id() == gateway);
    }

    Hop origin() {
      return path.get(path.size() - 1);
    }
  }

  /**
   * Withdraws the sender's route to a datacenter and carries the datacenter's last known state.
   *
   * @param ageNanos the time since the last contact, or empty if there has been no contact since a
   *     restart
   */
  record Withdrawal(String datacenter, OptionalLong ageNanos, PoolInfo pool)
      implements Announcement {}

  /**
   * Subscribes to a topic's content and subsequent changes. If the subscription already exists,
   * this requests a new response without interrupting the updates.
   *
   * @param serial a number that increases with each request on a link
   * @param fresh whether the response must be read at the origin after this request was sent
   * @param digest the digest of the subscriber's copy, used to avoid resending identical content
   */
  record Subscribe(TopicName topic, long serial, boolean fresh, long digest)
      implements WanMessage {}

  /** Ends a subscription. */
  record Unsubscribe(TopicName topic) implements WanMessage {}

  /** Tells a subscriber that the topic cannot be served right now. */
  record Unavailable(TopicName topic, long serial, Reason reason) implements WanMessage {
    enum Reason {
      /**
       * The origin is unreachable or its catalog is not current. The response will be sent once it
       * recovers.
       */
      NOT_YET,
      /** The topic is over a memory limit. The subscriber must subscribe again later. */
      LIMIT
    }
  }

  /**
   * Carries either the response to a subscription request or a subsequent change.
   *
   * @param serial the serial number of the latest request answered as of this update
   * @param whole whether the entries replace the receiver's entire copy
   * @param more whether further parts follow; all parts are applied atomically
   * @param complete see {@link Copy#complete}
   * @param ageNanos the age of the sender's copy, or empty if the copy is still receiving updates
   *     from the origin
   */
  record Update(
      TopicName topic,
      long serial,
      boolean whole,
      boolean more,
      boolean complete,
      OptionalLong ageNanos,
      Map<String, Bytes> entries,
      List<String> removed)
      implements WanMessage {}

  /**
   * A pool's description, as advertised by one of its gateways.
   *
   * @param id the lowest ID proposed by any pool member; see {@link WanMemory}
   * @param alone whether the gateway has just started and may not have found its pool yet
   */
  record PoolInfo(long id, int members, List<Gateway> gateways, boolean alone) {
    /**
     * Returns whether both objects describe the same pool. A pool's ID changes if all of its
     * members lose their state, so having a gateway in common also counts as a match.
     */
    boolean isSamePool(PoolInfo other) {
      return id == other.id
          || gateways.stream().anyMatch(own -> other.gateways.stream().anyMatch(own::isSameAgent));
    }

    PoolInfo with(int memberCount, List<Gateway> listed) {
      return new PoolInfo(id, memberCount, listed, alone);
    }
  }

  /**
   * A gateway and the address that other datacenters dial.
   *
   * @param id a hash of its name and gossip address, because names alone are not unique across
   *     pools
   */
  record Gateway(long id, String name, HostAndPort address) {
    /**
     * Returns whether both gateways have the same name and WAN address, whatever their gossip
     * addresses.
     */
    boolean isSameAgent(Gateway other) {
      return name.equals(other.name) && address.equals(other.address);
    }
  }

  /** A gateway on a route. */
  record Hop(long id, String datacenter) {}
}
