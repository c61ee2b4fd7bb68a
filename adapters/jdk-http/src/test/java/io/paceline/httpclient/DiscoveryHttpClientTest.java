package io.paceline.httpclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.testing.Ports;
import io.paceline.testing.fakes.AdapterContract;
import io.paceline.testing.fakes.InstanceServer;
import io.paceline.testing.fakes.ScriptedHttpServer;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class DiscoveryHttpClientTest {
  private abstract static class JdkContract extends AdapterContract {
    final HttpClient http = wrap(HttpClient.newBuilder());

    HttpClient client() {
      return connectTimeout.equals(TIMEOUT)
          ? http
          : wrap(HttpClient.newBuilder().connectTimeout(connectTimeout));
    }

    HttpClient wrap(HttpClient.Builder client) {
      client.sslContext(tls()).followRedirects(HttpClient.Redirect.NORMAL);
      return DiscoveryHttpClient.wrap(client.build(), this::chooser, HOSTS);
    }

    static HttpRequest post(Request request) {
      HttpRequest post =
          HttpRequest.newBuilder(URI.create(request.url()))
              .POST(BodyPublishers.ofString(BODY))
              .timeout(request.timeout())
              .build();
      return DiscoveryHttpClient.withRouting(post, request.routing());
    }

    HttpRequest get() {
      return HttpRequest.newBuilder(URI.create(request().url())).build();
    }

    static String body(HttpResponse<String> response) {
      if (response.statusCode() != 200) {
        throw new IllegalStateException(response.body());
      }
      return response.body();
    }
  }

  @Nested
  class Blocking extends JdkContract {
    @Override
    protected Future<String> send(Request request) {
      FutureTask<String> call =
          new FutureTask<>(() -> body(client().send(post(request), BodyHandlers.ofString())));
      new Thread(call).start();
      return call;
    }

    @Test
    void a_pooled_connection_to_a_killed_instance_fails_no_get() throws Exception {
      ScriptedHttpServer a = nearHttp("a");
      far("b");
      assertThat(http.send(get(), BodyHandlers.ofString()).body()).isEqualTo("a");
      assertThat(a.received().get(0).host()).isEqualTo("127.0.0.1:" + a.port());
      a.close();
      assertThat(http.send(get(), BodyHandlers.ofString()).body()).isEqualTo("b");
    }

    @Test
    void a_refused_call_names_the_service_and_the_instance() throws Exception {
      ScriptedHttpServer a = nearHttp("a");
      String message = "could not connect to " + service + " at 127.0.0.1:" + a.port();
      a.close();
      assertThatThrownBy(() -> http.send(get(), BodyHandlers.ofString()))
          .isInstanceOf(ConnectException.class)
          .hasMessage(message);
      assertThatThrownBy(() -> http.sendAsync(get(), BodyHandlers.ofString()).join())
          .cause()
          .isInstanceOf(ConnectException.class)
          .hasMessage(message);
    }

    @Test
    void a_post_without_a_body_is_not_retried_after_a_redirect() throws Exception {
      String dead = "http://127.0.0.1:" + Ports.free();
      nearHttp("a")
          .respond(
              request -> ScriptedHttpServer.response("303 See Other\r\nLocation: " + dead, ""));
      InstanceServer b = far("b");
      HttpRequest post = HttpRequest.newBuilder(get().uri()).POST(BodyPublishers.noBody()).build();
      assertThatThrownBy(() -> http.send(post, BodyHandlers.ofString()))
          .isNotInstanceOf(ConnectException.class)
          .hasCauseInstanceOf(ConnectException.class);
      assertThat(b.bodies()).isEmpty();
      assertThat(ejected()).isEmpty();
    }

    @Test
    void a_call_goes_through_the_proxy_of_the_client() throws Exception {
      try (InstanceServer proxy = startServer("proxy", "127.0.0.1", null)) {
        nearHttp("a").close();
        InetSocketAddress address =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), proxy.port());
        HttpClient proxied = wrap(HttpClient.newBuilder().proxy(ProxySelector.of(address)));
        assertThat(proxied.send(get(), BodyHandlers.ofString()).body()).isEqualTo("proxy");
      }
    }
  }

  @Nested
  class Async extends JdkContract {
    @Override
    protected Future<String> send(Request request) {
      return client()
          .sendAsync(post(request), BodyHandlers.ofString())
          .thenApply(JdkContract::body);
    }

    @Test
    void a_timeout_of_the_future_aborts_the_exchange_and_ejects() throws Exception {
      ScriptedHttpServer a = nearHttp("a");
      far("b");
      a.freeze();
      var call = http.sendAsync(get(), BodyHandlers.ofString());
      until(() -> a.received().size() == 1);
      call.completeExceptionally(new TimeoutException()); // simulates orTimeout()
      until(a::isAbandoned);
      assertThat(http.send(get(), BodyHandlers.ofString()).body()).isEqualTo("b");
    }
  }
}
