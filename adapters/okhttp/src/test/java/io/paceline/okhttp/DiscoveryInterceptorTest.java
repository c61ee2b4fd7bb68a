package io.paceline.okhttp;

import static io.paceline.testing.fakes.ScriptedHttpServer.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.balancer.Routing;
import io.paceline.testing.Ports;
import io.paceline.testing.fakes.AdapterContract;
import io.paceline.testing.fakes.InstanceServer;
import io.paceline.testing.fakes.ScriptedHttpServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ServerSocketFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscoveryInterceptorTest extends AdapterContract {
  private OkHttpClient http =
      DiscoveryInterceptor.install(new OkHttpClient.Builder(), this::chooser, HOSTS)
          .sslSocketFactory(
              tls().getSocketFactory(), (X509TrustManager) trust().getTrustManagers()[0])
          .readTimeout(TIMEOUT)
          .build();

  @Override
  protected Future<String> send(Request request) {
    Call call =
        http.newBuilder()
            .connectTimeout(connectTimeout)
            .build()
            .newCall(
                new okhttp3.Request.Builder()
                    .url(request.url())
                    .post(RequestBody.create(BODY, null))
                    .tag(Routing.class, request.routing())
                    .build());
    call.timeout().timeout(request.timeout().toNanos(), TimeUnit.NANOSECONDS);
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

  private static String body(Call call) throws IOException {
    try (Response response = call.execute()) {
      String body = response.body().string();
      if (!response.isSuccessful()) {
        throw new IllegalStateException(body);
      }
      return body;
    }
  }

  @Test
  void a_pooled_connection_to_a_killed_instance_fails_no_get() throws Exception {
    ScriptedHttpServer a = nearHttp("a");
    far("b");
    assertThat(call()).isEqualTo("a");
    a.close();

    assertThat(body(http.newCall(new okhttp3.Request.Builder().url(request().url()).build())))
        .isEqualTo("b");
  }

  @Test
  void an_instance_that_closes_idle_connections_is_not_ejected() throws Exception {

    ScriptedHttpServer a = nearHttp("a");
    far("b");
    call();
    a.closeConnections();
    assertThat(call()).isEqualTo("a");
  }

  @Test
  void a_failure_of_a_later_interceptor_is_not_retried_and_ejects_nothing() throws Exception {
    nearHttp("a");
    far("b");
    Interceptor failing =
        chain -> {
          throw new ConnectException("no token");
        };
    http = http.newBuilder().addInterceptor(failing).build();
    assertThatThrownBy(this::call).cause().hasMessage("no token");
    assertThat(ejected()).isEmpty();
  }

  @Test
  void the_host_header_has_the_name_of_the_service() throws Exception {
    ScriptedHttpServer a = nearHttp("a");
    call();
    assertThat(a.received().get(0).host()).isEqualTo(service + ":" + a.port());
  }

  @Test
  void a_redirect_within_the_service_stays_at_the_instance() throws Exception {
    nearHttp("a")
        .respond(
            request ->
                switch (request.line()) {
                  case "POST /" -> response("303 See Other\r\nLocation: /relative", "");
                  case "GET /relative" ->
                      response("302 Found\r\nLocation: http://" + service + "/end", "");
                  default -> response("200 OK", request.line());
                });
    assertThat(call()).isEqualTo("GET /end");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void only_a_redirect_to_another_host_uses_the_proxy(boolean isFixed) throws Exception {
    String other = "http://127.0.0.1:1/other";
    ScriptedHttpServer a = nearHttp("a");
    a.respond(request -> response("303 See Other\r\nLocation: " + other, ""));
    try (ScriptedHttpServer proxy =
        new ScriptedHttpServer("proxy", "127.0.0.1", ServerSocketFactory.getDefault())) {
      proxy.respond(request -> response("200 OK", request.line()));
      InetSocketAddress address = InetSocketAddress.createUnresolved("127.0.0.1", proxy.port());
      http =
          isFixed
              ? http.newBuilder().proxy(new Proxy(Proxy.Type.HTTP, address)).build()
              : http.newBuilder().proxySelector(ProxySelector.of(address)).build();

      assertThat(call()).isEqualTo("GET " + other);
      assertThat(call()).isEqualTo("GET " + other);
      assertThat(http.connectionPool().connectionCount()).as("both are reused").isEqualTo(2);
    }
  }

  @Test
  void a_connect_failure_after_a_redirect_retries_nothing_and_ejects_nothing() throws Exception {
    String dead = "http://127.0.0.1:" + Ports.free();
    nearHttp("a").respond(request -> response("303 See Other\r\nLocation: " + dead, ""));
    InstanceServer b = far("b");
    assertThatThrownBy(this::call).cause().hasCauseInstanceOf(ConnectException.class);
    assertThat(b.bodies()).isEmpty();
    assertThat(ejected()).isEmpty();
  }
}
