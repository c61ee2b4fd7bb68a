package io.paceline.testing.agent;

import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.paceline.testing.Http;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;

/**
 * A health check target with an untrusted TLS certificate. Checking it makes the agent exercise
 * rarely used parts of the JDK.
 */
public final class CheckedApplication implements AutoCloseable {
  private final InetSocketAddress anyPort =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private final HttpsServer https = HttpsServer.create(anyPort, 0);
  private final DatagramSocket udp = new DatagramSocket(anyPort);
  private volatile boolean healthy = true;

  public CheckedApplication() throws Exception {
    X509Bundle certificate =
        new CertificateBuilder()
            .subject("CN=shop")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
    https.setHttpsConfigurator(new HttpsConfigurator(tls));
    https.createContext(
        "/",
        exchange -> {
          String body =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          String request =
              exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body;
          exchange.getResponseHeaders().add("Location", "/up");
          exchange.sendResponseHeaders(
              !healthy ? 503 : request.equals("POST /up ping") ? 204 : 307, -1);
          exchange.close();
        });
    https.start();
  }

  public void setHealthy(boolean value) {
    healthy = value;
  }

  public void register(RunningAgent agent, String interval) throws IOException {
    String body =
        """
        {"Name": "shop", "Checks": [
          {"HTTP": "https://127.0.0.1:%s/", "Method": "POST", "Body": "ping", "Interval": "%3$s",
           "TLSSkipVerify": true, "TLSServerName": "shop", "Timeout": "1m"},
          {"UDP": "127.0.0.1:%s", "Interval": "%3$s"},
          {"AliasService": "shop"}]}"""
            .formatted(https.getAddress().getPort(), udp.getLocalPort(), interval);
    Http.put(agent.url("/v1/agent/service/register"), body);
  }

  public void awaitPassing(RunningAgent agent) {
    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> Http.get(agent.url("/v1/agent/health/service/id/shop")));
  }

  @Override
  public void close() {
    https.stop(0);
    udp.close();
  }
}
