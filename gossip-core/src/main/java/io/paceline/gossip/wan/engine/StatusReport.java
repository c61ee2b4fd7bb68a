package io.paceline.gossip.wan.engine;

import io.paceline.gossip.wan.WanStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The status as an engine reports it. */
record StatusReport(
    String datacenter,
    int members,
    List<String> gateways,
    boolean isGateway,
    List<WanStatus.Link> links,
    int subscribers,
    Map<String, Duration> lag,
    long limitsReached,
    List<String> problems)
    implements WanStatus {

  record LinkReport(
      String datacenter, String peer, Duration roundTrip, long bytesSent, long bytesReceived)
      implements WanStatus.Link {}
}
