package io.paceline.gossip.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import java.util.List;
import java.util.Map;

/** A message on a link; docs/wire.md has the bytes. */
sealed interface WanMessage {
  /**
   * The first message of each side.
   *
   * @param id the sender's {@link Gateway#id}
   * @param nonce of two links between the same gateways, the one dialled with the lower nonce stays
   * @param serving whether the sender serves as a gateway
   * @param gateways those of the sender's datacenter
   * @param origins the last hop of each of the sender's routes, to detect a name conflict
   */
  record Hello(
      String datacenter,
      String name,
      long id,
      long nonce,
      boolean serving,
      List<Gateway> gateways,
      List<Hop> origins,
      FailoverPolicy policy)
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
   * @param ageNanos how long the origin's catalog has not been current; in a withdrawal, the time
   *     since the last contact
   * @param alone whether the origin has just started, and may not have found its pool yet
   */
  record Route(
      String datacenter,
      List<Hop> path,
      long roundTripNanos,
      int members,
      List<Gateway> gateways,
      long ageNanos,
      boolean alone)
      implements WanMessage {
    boolean isWithdrawn() {
      return path.isEmpty();
    }

    boolean isStale() {
      return isWithdrawn() || ageNanos > 0;
    }

    Route withdrawn(long sinceNanos) {
      return new Route(datacenter, List.of(), roundTripNanos, members, gateways, sinceNanos, alone);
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
   * @param digest of the subscriber's copy; an equal copy is not sent again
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
   * A gateway as other datacenters dial it.
   *
   * @param id a hash of its name and gossip address, because names repeat across pools
   */
  record Gateway(long id, String name, HostAndPort address) {}

  /** A gateway on a route. */
  record Hop(long id, String datacenter) {}
}
