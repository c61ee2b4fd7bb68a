package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.paceline.catalog.Bytes;
import io.paceline.common.tls.PemTls;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/** An application with an untrusted certificate, and checks that need the rarer parts of a JDK. */
final class CheckedApplication implements AutoCloseable {
  private final InetSocketAddress anyPort =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private final HttpsServer https = HttpsServer.create(anyPort, 0);
  private final DatagramSocket udp = new DatagramSocket(anyPort);

  CheckedApplication(Path directory) throws Exception {
    TestCa.Issued issued = new TestCa(directory, "shop-ca").issue("shop");
    https.setHttpsConfigurator(
        new HttpsConfigurator(PemTls.server(issued.certificate(), issued.key()).context()));
    https.createContext(
        "/",
        exchange -> {
          String body = Bytes.wrap(exchange.getRequestBody().readAllBytes()).utf8();
          String request =
              exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body;
          exchange.getResponseHeaders().add("Location", "/up");
          exchange.sendResponseHeaders(request.equals("POST /up ping") ? 204 : 307, -1);
          exchange.close();
        });
    https.start();
  }

  void register(RunningAgent agent, String interval) throws IOException {
    String body =
        """
        {"Name": "shop", "Checks": [
          {"HTTP": "https://127.0.0.1:%s/", "Method": "POST", "Body": "ping", "Interval": "%3$s",
           "TLSSkipVerify": true, "TLSServerName": "shop", "Timeout": "1m"},
          {"UDP": "127.0.0.1:%s", "Interval": "%3$s"},
          {"AliasService": "shop"}]}"""
            .formatted(https.getAddress().getPort(), udp.getLocalPort(), interval);
    HttpExchange reply = HttpExchange.ask(agent.http(), "PUT /v1/agent/service/register", body);
    assertThat(reply.status()).as(reply.toString()).isEqualTo(200);
  }

  void awaitPassing(RunningAgent agent) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> HttpExchange.ask(agent.http(), "GET /v1/agent/health/service/id/shop", ""),
            reply -> reply.status() == 200);
  }

  @Override
  public void close() {
    https.stop(0);
    udp.close();
  }
}
