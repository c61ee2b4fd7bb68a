package io.paceline.httpclient;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.testing.Ports;
import io.paceline.testing.fakes.ScriptedHttpServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the lifecycle methods treat both schemes alike. */
@Timeout(120)
@ParameterizedClass
@ValueSource(strings = {"http", "https"})
class ClientLifecycleTest {
  private final Set<Thread> threadsBefore = selectorThreads();
  private final InMemoryCatalog catalog = InMemoryCatalog.create();
  private final ServiceChooser chooser =
      ServiceChooser.builder(catalog, "orders").zone("near").build();
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();
  private final CompletableFuture<Void> mayRespond = new CompletableFuture<>();
  private final HttpRequest request;
  private final ScriptedHttpServer server;
  private final HttpClient original;
  private final HttpClient http;

  ClientLifecycleTest(String scheme) throws Exception {
    X509Bundle certificate =
        new CertificateBuilder()
            .subject("CN=orders")
            .addSanDnsName("orders")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        certificate.toKeyManagerFactory().getKeyManagers(),
        certificate.toTrustManagerFactory().getTrustManagers(),
        null);
    ServerSocketFactory sockets =
        scheme.equals("https") ? tls.getServerSocketFactory() : ServerSocketFactory.getDefault();
    request = HttpRequest.newBuilder(URI.create(scheme + "://orders/")).build();
    server = new ScriptedHttpServer("a", "127.0.0.1", sockets);
    original = HttpClient.newBuilder().sslContext(tls).build();
    http = DiscoveryHttpClient.wrap(original, _ -> chooser, ServiceHosts.DEFAULT);
  }

  @BeforeEach
  void register() {
    server.respond(
        _ -> {
          arrived.complete(null);
          mayRespond.join();
          return ScriptedHttpServer.response("200 OK", "done");
        });
    catalog.register(instance("a", server.port()).build());
  }

  @AfterEach
  void close() throws IOException {
    mayRespond.complete(null);
    http.shutdownNow();
    server.close();
    catalog.close();
  }

  @Test
  void a_shutdown_refuses_new_calls_waits_for_the_others_and_leaves_no_thread() throws Exception {
    CompletableFuture<HttpResponse<String>> call = call();
    arrived.join();

    http.shutdown();
    assertRefusesCalls();
    assertThat(http.awaitTermination(Duration.ZERO)).isFalse();
    assertThat(http.isTerminated()).isFalse();

    mayRespond.complete(null);
    http.close();
    assertThat(call).isDone();
    assertThat(call.join().body()).isEqualTo("done");
    assertThat(http.isTerminated()).isTrue();
    assertThat(original.isTerminated()).isTrue();
    assertThat(threadsBefore).containsAll(selectorThreads());
  }

  @Test
  void a_call_is_still_retried_after_a_shutdown() {
    catalog.register(instance("dead", Ports.free()).zone("near").build());
    mayRespond.complete(null);

    CompletableFuture<HttpResponse<String>> call = call();
    http.close();

    assertThat(call.join().body()).isEqualTo("done");
  }

  @Test
  void an_immediate_shutdown_aborts_the_calls_and_ejects_no_instance() throws Exception {
    FutureTask<?> blocking = new FutureTask<>(() -> http.send(request, BodyHandlers.ofString()));
    Thread.startVirtualThread(blocking);
    arrived.join();
    CompletableFuture<HttpResponse<String>> async = call();

    http.shutdownNow();

    assertThatThrownBy(() -> blocking.get(60, SECONDS)).hasCauseInstanceOf(IOException.class);
    assertThatThrownBy(async::join).hasCauseInstanceOf(IOException.class);
    assertRefusesCalls();
    assertThat(http.awaitTermination(Duration.ofMinutes(1))).isTrue();
  }

  @Test
  void closing_the_wrapped_client_also_ends_the_wrapper() {
    mayRespond.complete(null);
    call().join();

    original.close();

    assertRefusesCalls();
    await().untilAsserted(() -> assertThat(threadsBefore).containsAll(selectorThreads()));
  }

  private void assertRefusesCalls() {
    assertThatIOException()
        .isThrownBy(() -> http.send(request, BodyHandlers.ofString()))
        .withMessage("closed");
    assertThatThrownBy(call()::join).hasRootCauseMessage("closed");
    assertThat(catalog.lookup("orders").entries()).noneMatch(Balancer.of(chooser)::isEjected);
  }

  private CompletableFuture<HttpResponse<String>> call() {
    return http.sendAsync(request, BodyHandlers.ofString());
  }

  private static ServiceInstance.Builder instance(String id, int port) {
    return ServiceInstance.builder("orders").id(id).address("127.0.0.1").port(port);
  }

  private static Set<Thread> selectorThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().endsWith("SelectorManager"))
        .collect(toSet());
  }
}
