package io.paceline.okhttp;

import static io.paceline.testing.fakes.ScriptedHttpServer.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import io.paceline.testing.Ports;
import io.paceline.testing.fakes.HttpCallerContract;
import io.paceline.testing.fakes.ScriptedHttpServer;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.Test;

class DiscoveryInterceptorTest extends HttpCallerContract {
  private OkHttpClient http =
      DiscoveryInterceptor.install(new OkHttpClient.Builder(), catalog.front(), this::chooser)
          .connectTimeout(PATIENCE)
          .readTimeout(PATIENCE)
          .build();

  @Override
  protected Future<String> post(String url, String body, Duration timeout) {
    Call call = newCall(url, body);
    call.timeout().timeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    FutureTask<String> result =
        new FutureTask<>(() -> body(call)) {
          @Override
          public boolean cancel(boolean mayInterruptIfRunning) {
            call.cancel();
            return super.cancel(false);
          }
        };
    new Thread(result).start();
    return result;
  }

  private Call newCall(String url, String body) {
    return http.newCall(
        new Request.Builder().url(url).post(RequestBody.create(body, null)).build());
  }

  private static String body(Call call) throws IOException {
    try (Response response = call.execute()) {
      return response.body().string();
    }
  }

  private String send(String url) throws IOException {
    return body(newCall(url, "order"));
  }

  @Test
  void a_pooled_connection_to_a_killed_instance_fails_no_call() throws Exception {
    ScriptedHttpServer a = instance("a");
    instance("b");
    assertThat(send(ORDERS)).isEqualTo("a");
    a.close();
    assertThat(send(ORDERS)).isEqualTo("b");
  }

  @Test
  void an_instance_that_closes_idle_connections_is_not_ejected() throws Exception {
    http = http.newBuilder().retryOnConnectionFailure(false).build();
    ScriptedHttpServer a = instance("a");
    instance("b");
    send(ORDERS);
    a.closeConnections();
    assertThat(send(ORDERS)).isEqualTo("a");
  }

  @Test
  void a_failure_of_a_later_interceptor_is_not_retried_and_ejects_nothing() throws Exception {
    instance("a");
    instance("b");
    Interceptor failing =
        chain -> {
          throw new IOException("no token");
        };
    http = http.newBuilder().addInterceptor(failing).build();
    assertThatThrownBy(() -> send(ORDERS)).hasMessage("no token");
    assertThat(catalog.probed()).isEmpty();
  }

  @Test
  void https_verifies_the_name_of_the_service() throws Exception {
    X509Bundle authority = authority();
    ScriptedHttpServer a = instance("a", certificate(authority, "billing"));
    ScriptedHttpServer b = instance("b", certificate(authority, "orders"));
    TrustManager[] trust = authority.toTrustManagerFactory().getTrustManagers();
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust, null);
    http =
        http.newBuilder()
            .sslSocketFactory(tls.getSocketFactory(), (X509TrustManager) trust[0])
            .build();

    assertThat(send("https://orders/")).isEqualTo("b");
    assertThat(send("https://orders/")).isEqualTo("b");
    assertThat(a.received()).isEmpty();
    assertThat(b.accepted()).isOne();
    assertThat(b.received().get(0).host()).isEqualTo("orders:" + b.port());
    instance("c", certificate(authority, "orders")); // only now, or it would get a share
    b.close();
    assertThat(send("https://orders/")).isEqualTo("c");
  }

  @Test
  void a_redirect_within_the_service_stays_at_the_instance() throws Exception {
    instance("a")
        .respond(
            request ->
                switch (request.line()) {
                  case "POST /" -> response("303 See Other\r\nLocation: /relative", "");
                  case "GET /relative" -> response("302 Found\r\nLocation: http://orders/end", "");
                  default -> response("200 OK", request.line());
                });
    assertThat(send(ORDERS)).isEqualTo("GET /end");
  }

  @Test
  void a_connect_failure_after_a_redirect_repeats_nothing_and_ejects_nothing() throws Exception {
    String dead = "http://127.0.0.1:" + Ports.free();
    instance("a").respond(request -> response("303 See Other\r\nLocation: " + dead, ""));
    ScriptedHttpServer b = instance("b");
    assertThatThrownBy(() -> send(ORDERS)).hasCauseInstanceOf(ConnectException.class);
    assertThat(b.received()).isEmpty();
    assertThat(catalog.probed()).isEmpty();
  }
}
