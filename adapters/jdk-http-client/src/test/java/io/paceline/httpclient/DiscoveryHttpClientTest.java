package io.paceline.httpclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import io.paceline.testing.Ports;
import io.paceline.testing.fakes.HttpCallerContract;
import io.paceline.testing.fakes.ScriptedHttpServer;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class DiscoveryHttpClientTest {
  private static HttpRequest request(String url, String body, Duration timeout) {
    return HttpRequest.newBuilder(URI.create(url))
        .POST(BodyPublishers.ofString(body))
        .timeout(timeout)
        .build();
  }

  private static HttpRequest get(String url) {
    return HttpRequest.newBuilder(URI.create(url)).build();
  }

  @Nested
  class Blocking extends HttpCallerContract {
    private final HttpClient http = wrap(HttpClient.newBuilder());

    private HttpClient wrap(HttpClient.Builder client) {
      return DiscoveryHttpClient.wrap(client.build(), catalog.front(), this::chooser);
    }

    @Override
    protected Future<String> post(String url, String body, Duration timeout) {
      FutureTask<String> call =
          new FutureTask<>(
              () -> http.send(request(url, body, timeout), BodyHandlers.ofString()).body());
      new Thread(call).start();
      return call;
    }

    @Test
    void a_pooled_connection_to_a_killed_instance_fails_no_get() throws Exception {
      ScriptedHttpServer a = instance("a");
      instance("b");
      assertThat(http.send(get(ORDERS), BodyHandlers.ofString()).body()).isEqualTo("a");
      assertThat(a.received().get(0).host()).isEqualTo("127.0.0.1:" + a.port());
      a.close();
      assertThat(http.send(get(ORDERS), BodyHandlers.ofString()).body()).isEqualTo("b");
    }

    @Test
    void a_refused_call_names_the_service_and_the_instance() throws Exception {
      ScriptedHttpServer a = instance("a");
      String message = "could not connect to orders at 127.0.0.1:" + a.port();
      a.close();
      assertThatThrownBy(() -> http.send(get(ORDERS), BodyHandlers.ofString()))
          .isInstanceOf(ConnectException.class)
          .hasMessage(message);
      assertThatThrownBy(() -> http.sendAsync(get(ORDERS), BodyHandlers.ofString()).join())
          .cause()
          .isInstanceOf(ConnectException.class)
          .hasMessage(message);
    }

    @Test
    void a_certificate_for_the_service_is_accepted_only_if_it_is_the_server_name()
        throws Exception {
      X509Bundle authority = authority();
      instance("a", certificate(authority, "billing"));
      instance("b", certificate(authority, "orders"));
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, authority.toTrustManagerFactory().getTrustManagers(), null);
      HttpClient.Builder client = HttpClient.newBuilder().sslContext(tls);
      assertThatThrownBy(() -> wrap(client).send(get("https://orders/"), BodyHandlers.ofString()))
          .isInstanceOf(SSLHandshakeException.class);

      SSLParameters named = new SSLParameters();
      named.setServerNames(List.of(new SNIHostName("orders")));
      HttpClient orders = wrap(client.sslParameters(named));
      assertThat(orders.send(get("https://orders/"), BodyHandlers.ofString()).body())
          .isEqualTo("b");
    }

    @Test
    void a_request_without_a_body_is_not_repeated_after_a_redirect() throws Exception {
      String dead = "http://127.0.0.1:" + Ports.free();
      instance("a")
          .respond(
              request -> ScriptedHttpServer.response("303 See Other\r\nLocation: " + dead, ""));
      ScriptedHttpServer b = instance("b");
      HttpClient following =
          wrap(HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL));
      assertThatThrownBy(() -> following.send(get(ORDERS), BodyHandlers.ofString()))
          .isNotInstanceOf(ConnectException.class)
          .hasCauseInstanceOf(ConnectException.class);
      assertThat(b.received()).isEmpty();
      assertThat(catalog.probed()).isEmpty();
    }
  }

  @Nested
  class Async extends HttpCallerContract {
    private final HttpClient http =
        DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), catalog.front(), this::chooser);

    @Override
    protected Future<String> post(String url, String body, Duration timeout) {
      return http.sendAsync(request(url, body, timeout), BodyHandlers.ofString())
          .thenApply(HttpResponse::body);
    }

    @Test
    void a_timeout_of_the_future_aborts_the_exchange_and_ejects() throws Exception {
      ScriptedHttpServer a = instance("a");
      instance("b");
      a.freeze();
      var call = http.sendAsync(get(ORDERS), BodyHandlers.ofString());
      until(() -> a.received().size() == 1);
      call.completeExceptionally(new TimeoutException()); // what orTimeout does
      until(() -> a.open() == 0);
      assertThat(http.send(get(ORDERS), BodyHandlers.ofString()).body()).isEqualTo("b");
    }
  }
}
