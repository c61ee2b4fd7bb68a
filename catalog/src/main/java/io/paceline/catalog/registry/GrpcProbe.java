package io.paceline.catalog.registry;

import io.paceline.catalog.HostAndPort;
import java.io.IOException;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@code grpc.health.v1.Health/Check} [1] without a gRPC library, over HTTP/2: with TLS, or
 * in the clear with prior knowledge (RFC 9113 section 3.3). Passes on SERVING.
 *
 * <p>One call on one connection needs little of HTTP/2: frames with a length, one stream, no flow
 * control, since request and response are far below the initial window. Response headers are not
 * decoded: a healthy server sends its status as data, and a response without data is always a
 * failure. An unknown service name therefore looks the same as a missing health service.
 *
 * <p>[1] https://github.com/grpc/grpc/blob/master/doc/health-checking.md
 *
 * @param service the name to check; empty for the server as a whole
 */
record GrpcProbe(HostAndPort target, String service, @Nullable CheckTls tls) implements Probe {
  private static final int SERVING = 1;

  @Override
  public Probe withTls(CheckTls value) {
    return new GrpcProbe(target, service, value);
  }

  @Override
  public CheckResult execute(ProbeRun run) throws Exception {
    try (Socket socket = run.connect(target, tls, "h2")) {
      Http2Connection connection =
          Http2Connection.open(socket.getInputStream(), socket.getOutputStream());
      String authority =
          tls == null || tls.serverName().isEmpty() ? target.toString() : tls.serverName();
      for (Http2Frame frame :
          GrpcHealthFrames.request(tls != null, authority, service, run.timeoutMillis())) {
        connection.send(frame);
      }
      int status = answer(connection);
      return status == SERVING
          ? CheckResult.passing(prefix() + "SERVING")
          : CheckResult.critical(prefix() + statusName(status));
    }
  }

  private String prefix() {
    String asked = service.isEmpty() ? "" : " " + service;
    return "gRPC " + target + asked + ": ";
  }

  /** The names of HealthCheckResponse.ServingStatus. */
  private static String statusName(int status) {
    return switch (status) {
      case 0 -> "UNKNOWN";
      case 2 -> "NOT_SERVING";
      case 3 -> "SERVICE_UNKNOWN";
      default -> "status " + status;
    };
  }

  /** Reads frames until the status arrives. */
  static int answer(Http2Connection connection) throws IOException {
    byte[] message = new byte[0];
    while (true) {
      Http2Frame frame = connection.next();
      if (frame.type() == Http2Frame.DATA) {
        message = GrpcHealthFrames.joined(message, frame.data());
        if (GrpcHealthFrames.isComplete(message)) {
          return GrpcHealthFrames.status(message);
        }
      }
      if (frame.endsStream()) {
        throw new IOException(
            "no status in the response: the server does not know this service, or has no health"
                + " service");
      }
    }
  }
}
