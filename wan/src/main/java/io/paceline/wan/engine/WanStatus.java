package io.paceline.gossip.wan;

import io.paceline.catalog.HostAndPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An immutable snapshot of the state of a node's links. */
public interface WanStatus {
  /** Returns the name of the local datacenter, in lower case. */
  String datacenter();

  /** Returns the number of alive members in the local datacenter. */
  int members();

  /** Returns the names of the local datacenter's gateways. */
  List<String> gateways();

  /**
   * Returns the gateways of all datacenters, starting with the local datacenter (Consul: the
   * members of the WAN pool).
   */
  List<KnownGateway> allGateways();

  /** Returns whether this node serves as a gateway. */
  boolean isGateway();

  /** Returns this node's links to gateways, local and remote. */
  List<Link> links();

  /** Returns the number of other members that import through this node. */
  int subscribers();

  /**
   * Returns how far the imports lag behind each remote datacenter. The lag is half the round trip,
   * or the age of the imports while they are stale.
   */
  Map<String, Duration> lag();

  /**
   * Returns how many times a limit has kept a datacenter, service or instance from being forwarded.
   */
  long limitsReached();

  /**
   * Returns the problems of the last minute, such as a failed join or a name conflict, as logged.
   */
  List<String> problems();

  /** A gateway, as its datacenter last listed it. */
  interface KnownGateway {
    /** Returns the gateway's datacenter. */
    String datacenter();

    /** Returns the gateway's member name. */
    String name();

    /** Returns the address that other datacenters dial. */
    HostAndPort address();

    /**
     * Returns whether the gateway's datacenter is the local one, or can be reached over a route.
     */
    boolean isReachable();
  }

  /** A stream to one gateway. */
  interface Link {
    /** Returns the gateway's datacenter. */
    String datacenter();

    /** Returns the gateway's member name. */
    String peer();

    /** Returns the measured round trip. */
    Duration roundTrip();

    /** Returns the bytes of all messages sent on this stream, without framing and encryption. */
    long bytesSent();

    /**
     * Returns the bytes of all messages received on this stream, without framing and encryption.
     */
    long bytesReceived();
  }
}
