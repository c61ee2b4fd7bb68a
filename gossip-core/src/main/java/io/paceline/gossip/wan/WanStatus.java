package io.paceline.gossip.wan;

import io.paceline.catalog.HostAndPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The state of a node's links at one moment. Immutable. */
public interface WanStatus {
  /** The name of the local datacenter, in lower case. */
  String datacenter();

  /** The number of alive members in the local datacenter. */
  int members();

  /** The names of the local datacenter's gateways. */
  List<String> gateways();

  /** The gateways of all datacenters, the local one first (Consul: the members of the WAN pool). */
  List<KnownGateway> allGateways();

  /** Whether this node serves as a gateway. */
  boolean isGateway();

  /** This node's links to gateways, local and remote. */
  List<Link> links();

  /** The number of other members that import through this node. */
  int subscribers();

  /**
   * How far the imports are behind each remote datacenter: half the round trip, or their age while
   * they are stale.
   */
  Map<String, Duration> lag();

  /** How often a limit has kept a datacenter, service or instance from being passed on. */
  long limitsReached();

  /** The problems of the last minute, such as a failed join or a name conflict, as logged. */
  List<String> problems();

  /** A gateway, as its datacenter last listed it. */
  interface KnownGateway {
    /** The gateway's datacenter. */
    String datacenter();

    /** The gateway's member name. */
    String name();

    /** The address that other datacenters dial. */
    HostAndPort address();

    /** Whether its datacenter is the local one, or has a route to it. */
    boolean isReachable();
  }

  /** A stream to one gateway. */
  interface Link {
    /** The gateway's datacenter. */
    String datacenter();

    /** The gateway's member name. */
    String peer();

    /** The measured round trip. */
    Duration roundTrip();

    /** The bytes of all messages sent on this stream, without framing and encryption. */
    long bytesSent();

    /** The bytes of all messages received on this stream, without framing and encryption. */
    long bytesReceived();
  }
}
