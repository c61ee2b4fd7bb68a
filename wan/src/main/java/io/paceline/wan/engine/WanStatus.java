package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * An immutable snapshot of the state of a node's links.
 *
 * @param datacenter the name of the local datacenter, in lower case
 * @param members the number of alive members in the local datacenter
 * @param gateways the names of the local datacenter's gateways
 * @param allGateways the gateways of all datacenters, starting with the local datacenter (Consul:
 *     the members of the WAN pool)
 * @param isGateway whether this node serves as a gateway
 * @param links this node's links to gateways, local and remote
 * @param subscribers the number of other members that import through this node
 * @param lag how far the imports lag behind each remote datacenter: half the round trip, or the age
 *     of the imports while they are stale
 * @param limitsReached how many times a limit has kept a datacenter, service or instance from being
 *     forwarded
 * @param problems the problems of the last minute, such as a failed join or a name conflict, as
 *     logged
 */
public record WanStatus(
    String datacenter,
    int members,
    List<String> gateways,
    List<WanStatus.KnownGateway> allGateways,
    boolean isGateway,
    List<WanStatus.Link> links,
    int subscribers,
    Map<String, Duration> lag,
    long limitsReached,
    List<String> problems) {

  /**
   * A gateway, as its datacenter last listed it.
   *
   * @param address the address that other datacenters dial
   * @param isReachable whether its datacenter is the local one, or can be reached over a route
   */
  public record KnownGateway(
      String datacenter, String name, HostAndPort address, boolean isReachable) {}

  /**
   * A stream to one gateway. The byte counts exclude framing and encryption.
   *
   * @param peer the gateway's member name
   */
  public record Link(
      String datacenter, String peer, Duration roundTrip, long bytesSent, long bytesReceived) {}
}
