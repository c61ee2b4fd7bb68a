package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * An immutable snapshot of a node's WAN link state.
 *
 * @param datacenter the local datacenter's name, in lowercase
 * @param members the number of alive members in the local datacenter
 * @param gateways the names of the local datacenter's gateways
 * @param allGateways the gateways in all datacenters, local ones first (Consul: the WAN pool
 *     members)
 * @param isGateway whether this node serves as a gateway
 * @param links this node's links to local and remote gateways
 * @param subscribers the number of other members that import through this node
 * @param lag the replication lag for each remote datacenter: half the round-trip time, or the age
 *     of the imported data if it is stale
 * @param limitsReached how many times a limit has kept a datacenter, service or instance from being
 *     forwarded
 * @param problems the log messages for problems seen in the last minute, such as a failed join or a
 *     name conflict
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
   * A gateway, as last advertised by its datacenter.
   *
   * @param address the address that other datacenters dial
   * @param isReachable whether the gateway's datacenter is local or there is a route to it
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
