package io.paceline.catalog.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsServer;
import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.paceline.catalog.HealthStatus;
import io.paceline.testing.SelfSigned;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each probe over TLS, against the JDK's HTTPS server and grpc-java's server. */
@Isolated("changes the trust of the JVM")
class CheckTlsTest {
  private static SSLContext trusting;
  private static HttpsServer https;
  private static Server grpc;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    SelfSigned certificate = new SelfSigned(directory);
    trusting = certificate.context();
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    https = HttpsServer.create(any, 0);
    https.setHttpsConfigurator(new HttpsConfigurator(certificate.context()));
    https.createContext(
        "/",
        exchange -> {
          var session = (ExtendedSSLSession) ((HttpsExchange) exchange).getSSLSession();
          boolean named = session.getRequestedServerNames().contains(new SNIHostName("other"));
          exchange.sendResponseHeaders(named ? 429 : 200, -1);
          exchange.close();
        });
    https.start();
    var credentials =
        TlsServerCredentials.newBuilder().keyManager(certificate.keys().getKeyManagers()).build();
    grpc =
        NettyServerBuilder.forAddress(any, credentials)
            .addService(new HealthStatusManager().getHealthService())
            .build()
            .start();
  }

  @AfterAll
  static void stop() {
    https.stop(0);
    grpc.shutdownNow();
  }

  static List<HealthCheck> checks() {
    return List.of(
        HealthCheck.http("https://127.0.0.1:" + https.getAddress().getPort()).build(),
        HealthCheck.tcp("127.0.0.1", https.getAddress().getPort()).build(),
        HealthCheck.grpc("127.0.0.1", grpc.getPort(), "").build(),
        HealthCheck.h2ping("127.0.0.1", grpc.getPort()).build());
  }

  @ParameterizedTest
  @MethodSource("checks")
  void an_unknown_certificate_passes_only_without_verification(HealthCheck check) throws Exception {
    assertThat(status(check, CheckTls.UNVERIFIED)).isEqualTo(HealthStatus.PASSING);
    assertThatThrownBy(() -> status(check, CheckTls.VERIFIED.serverName(SelfSigned.NAME)))
        .isInstanceOf(SSLException.class);
  }

  @ParameterizedTest
  @MethodSource("checks")
  void a_trusted_certificate_passes_only_for_its_name(HealthCheck check) throws Exception {
    SSLContext before = SSLContext.getDefault();
    SSLContext.setDefault(trusting);
    try {
      assertThat(status(check, CheckTls.VERIFIED.serverName(SelfSigned.NAME)))
          .isEqualTo(HealthStatus.PASSING);
      assertThatThrownBy(() -> status(check, CheckTls.VERIFIED)).isInstanceOf(SSLException.class);
    } finally {
      SSLContext.setDefault(before);
    }
  }

  @Test
  void the_server_name_is_sent() throws Exception {
    assertThat(status(checks().get(0), CheckTls.UNVERIFIED.serverName("other")))
        .isEqualTo(HealthStatus.WARNING);
  }

  /** The status of the check after it is recreated from its definition, as after a restart. */
  private static HealthStatus status(HealthCheck check, CheckTls tls) throws Exception {
    HealthCheck restored =
        HealthCheck.of(check.toBuilder().tls(tls).build().definition().orElseThrow());
    return ProbesTest.execute(restored, Duration.ofSeconds(60)).status();
  }
}
