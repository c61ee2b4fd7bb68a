package io.paceline.catalog.registry;

import io.paceline.catalog.HostAndPort;
import org.jspecify.annotations.Nullable;

/** Passes if a TCP connection is accepted and, with TLS, the handshake succeeds. */
record TcpProbe(HostAndPort target, @Nullable CheckTls tls) implements Probe {
  @Override
  public Probe withTls(CheckTls value) {
    return new TcpProbe(target, value);
  }

  @Override
  public CheckResult execute(ProbeRun run) throws Exception {
    run.connect(target, tls).close();
    return CheckResult.passing("TCP connect " + target + ": accepted");
  }
}
