package io.paceline.gossip.wan;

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
