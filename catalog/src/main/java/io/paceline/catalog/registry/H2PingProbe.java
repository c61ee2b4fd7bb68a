package io.paceline.catalog.registry;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/** Passes if an HTTP/2 server acknowledges a PING frame (RFC 9113 section 6.7; Consul: H2PING). */
record H2PingProbe(HostAndPort target, @Nullable CheckTls tls) implements Probe {
  private static final Http2Frame PING =
      new Http2Frame(Http2Frame.PING, 0, 0, Bytes.utf8("paceline"));

  @Override
  public Probe withTls(CheckTls value) {
    return new H2PingProbe(target, value);
  }

  @Override
  public CheckResult execute(ProbeRun run) throws Exception {
    try (Socket socket = run.connect(target, tls, "h2")) {
      Http2Connection connection =
          Http2Connection.open(socket.getInputStream(), socket.getOutputStream());
      connection.send(PING);
      Http2Frame frame;
      do {
        frame = connection.next();
      } while (frame.type() != Http2Frame.PING || !frame.isAck());
      return CheckResult.passing("HTTP/2 ping " + target + ": acknowledged");
    }
  }
}
