package io.paceline.probes.internal;

import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.Http2Frame;
import io.netty.handler.codec.http2.Http2PingFrame;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.registry.CheckResult;
import java.util.List;
import java.util.Optional;

/** Passes if an HTTP/2 server acknowledges a PING frame (RFC 9113 section 6.7; Consul: H2PING). */
final class H2PingProbe extends Http2Exchange {
  private static final long PAYLOAD = 0x706163656c696e65L; // "paceline"

  private final HostAndPort target;

  H2PingProbe(HostAndPort target) {
    this.target = target;
  }

  @Override
  List<Http2Frame> request() {
    return List.of(new DefaultHttp2PingFrame(PAYLOAD));
  }

  @Override
  Optional<CheckResult> onFrame(Http2Frame frame) {
    return frame instanceof Http2PingFrame ping && ping.ack()
        ? Optional.of(CheckResult.passing("HTTP/2 ping " + target + ": acknowledged"))
        : Optional.empty();
  }
}
