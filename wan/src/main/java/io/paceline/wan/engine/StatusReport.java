package io.paceline.gossip.wan.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.wan.WanStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The status as an engine reports it. */
record StatusReport(
    String datacenter,
    int members,
    List<String> gateways,
    List<WanStatus.KnownGateway> allGateways,
    boolean isGateway,
    List<WanStatus.Link> links,
    int subscribers,
    Map<String, Duration> lag,
    long limitsReached,
    List<String> problems)
    implements WanStatus {

  record GatewayReport(String datacenter, String name, HostAndPort address, boolean isReachable)
      implements WanStatus.KnownGateway {}

  record LinkReport(
      String datacenter, String peer, Duration roundTrip, long bytesSent, long bytesReceived)
      implements WanStatus.Link {}
}
