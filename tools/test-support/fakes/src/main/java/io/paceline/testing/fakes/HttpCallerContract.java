package io.paceline.testing.fakes;

import static io.paceline.testing.fakes.ScriptedHttpServer.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.SelectionPolicy;
import io.paceline.catalog.SelectionPolicy.Locality;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.selection.NoInstanceException;
import io.paceline.catalog.selection.NoInstanceException.Reason;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.catalog.snapshot.Cause;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The rules that every adapter of an HTTP client keeps, tested with real sockets. */
@Timeout(60)
public abstract class HttpCallerContract {
  /** A timeout that no call reaches. */
  protected static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The service's URL. */
  protected static final String ORDERS = "http://orders/";

  /** The catalog for the adapter. */
  protected final FakeSource catalog = new FakeSource();

  private final List<ScriptedHttpServer> servers = new ArrayList<>();
  private volatile boolean isBalanced;

  /** For subclasses. */
  protected HttpCallerContract() {}

  /**
   * Starts a POST through the adapter, which uses {@link #chooser}. The result is the response's
   * body; {@code cancel(true)} cancels the call.
   */
  protected abstract Future<String> post(String url, String body, Duration timeout);

  /** Picks the first eligible node by name, so that a test knows where a call goes. */
  protected final ServiceChooser chooser(String service) {
    ServiceChooser.Builder builder =
        ServiceChooser.builder(catalog.front(), service).clock(InstantSource.fixed(Instant.now()));
    if (!isBalanced) {
      // Without spill-over, an ejection moves all calls to the next node and none further.
      builder
          .policy(
              SelectionPolicy.builder()
                  .locality(Locality.SHORTEST_ROUND_TRIP)
                  .spillBelowPercent(0)
                  .build())
          .roundTrips(node -> node.charAt(0));
    }
    return builder.build();
  }

  /** Starts and registers an instance that responds with its name. */
  protected final ScriptedHttpServer instance(String name) throws IOException {
    return instance(name, "127.0.0.1", ServerSocketFactory.getDefault());
  }

  /** Starts and registers an instance with TLS. */
  protected final ScriptedHttpServer instance(String name, X509Bundle certificate)
      throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
    return instance(name, "127.0.0.1", tls.getServerSocketFactory());
  }

  private ScriptedHttpServer instance(String name, String address, ServerSocketFactory sockets)
      throws IOException {
    ScriptedHttpServer server = new ScriptedHttpServer(name, address, sockets);
    servers.add(server);
    catalog.put(name, orders().address(address).port(server.port()).build());
    return server;
  }

  /** A certificate authority. */
  protected static X509Bundle authority() throws Exception {
    return new CertificateBuilder()
        .subject("CN=ca")
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  /** A server's certificate for a DNS name. */
  protected static X509Bundle certificate(X509Bundle authority, String name) throws Exception {
    return new CertificateBuilder()
        .subject("CN=server")
        .addSanDnsName(name)
        .buildIssuedBy(authority);
  }

  /** Waits for a condition. */
  protected static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(1)).atMost(PATIENCE).until(condition);
  }

  private static ServiceInstance.Builder orders() {
    return ServiceInstance.builder("orders").port(0);
  }

  private String call(String url) throws ExecutionException, InterruptedException {
    return post(url, "order", PATIENCE).get();
  }

  @AfterEach
  final void closeServers() throws IOException {
    for (ScriptedHttpServer server : servers) {
      server.close();
    }
  }

  @Test
  final void a_request_arrives_with_its_path_query_and_body() throws Exception {
    ScriptedHttpServer a = instance("a");
    assertThat(call("http://orders/a%2Fb?q=%26&r")).isEqualTo("a");
    assertThat(a.received().get(0).line()).isEqualTo("POST /a%2Fb?q=%26&r");
    assertThat(a.received().get(0).body()).isEqualTo("order");
  }

  @Test
  final void calls_are_spread_and_reuse_their_connections() throws Exception {
    isBalanced = true;
    ScriptedHttpServer a = instance("a");
    instance("b");
    Set<String> answers = new TreeSet<>();
    for (int i = 0; i < 40; i++) {
      answers.add(call(ORDERS));
    }
    assertThat(answers).containsExactly("a", "b");
    assertThat(a.accepted()).isLessThan(a.received().size());
  }

  @Test
  final void a_host_with_a_dot_or_a_port_is_not_a_service() throws Exception {
    int port = instance("a").port();
    catalog.put("b", ServiceInstance.builder("localhost").port(instance("b").port()).build());
    assertThat(call("http://127.0.0.1:" + port)).isEqualTo("a");
    assertThat(call("http://localhost:" + port)).isEqualTo("a");
  }

  @Test
  final void an_instance_may_have_an_ipv6_address() throws Exception {
    try {
      instance("a", "::1", ServerSocketFactory.getDefault());
    } catch (SocketException e) {
      abort("this host has no IPv6");
    }
    assertThat(call(ORDERS)).isEqualTo("a");
  }

  @Test
  final void a_call_that_cannot_connect_goes_to_another_instance_and_requests_a_probe()
      throws Exception {
    instance("a").close();
    ScriptedHttpServer b = instance("b");
    assertThat(call(ORDERS)).isEqualTo("b");
    assertThat(b.received().get(0).body()).isEqualTo("order");
    assertThat(catalog.probed()).containsExactly("a");
  }

  @Test
  final void a_call_does_not_wait_for_a_silent_host() throws Exception {
    try (SilentHost silent = new SilentHost()) {
      catalog.put("a", orders().port(silent.port()).build());
      instance("b");
      assertThat(call(ORDERS)).isEqualTo("b");
      assertThat(catalog.probed()).containsExactly("a");
    }
  }

  @Test
  final void a_call_waits_for_the_last_host_until_its_instance_is_withdrawn() throws Exception {
    try (SilentHost silent = new SilentHost()) {
      ServiceInstance last = orders().node("a").port(silent.port()).build();
      catalog.put("a", last);
      Future<String> call = post(ORDERS, "order", PATIENCE);
      until(() -> catalog.probed().contains("a"));
      catalog.remove(last);
      assertThatThrownBy(call::get).hasCauseInstanceOf(NoInstanceException.class);
    }
  }

  @Test
  final void the_last_instance_gets_no_call_after_it_is_withdrawn() throws Exception {
    ScriptedHttpServer a = instance("a");
    call(ORDERS);
    catalog.remove(orders().node("a").build());
    assertFailsBecause(Reason.ABSENT, "no service orders");
    assertThat(a.received()).hasSize(1);
  }

  @Test
  final void an_instance_without_a_port_counts_as_a_failure_to_connect() throws Exception {
    catalog.put("a", orders().port(0).build());
    instance("b");
    assertThat(call(ORDERS)).isEqualTo("b");
    assertThat(catalog.probed()).containsExactly("a");
  }

  @Test
  final void a_call_fails_with_the_connect_failure_if_no_instance_accepts() throws Exception {
    instance("a").close();
    instance("b").close();
    assertThatThrownBy(() -> call(ORDERS)).hasCauseInstanceOf(ConnectException.class);
  }

  @Test
  final void a_call_fails_with_an_io_exception_once_the_catalog_is_closed() throws Exception {
    instance("a");
    catalog.front().close();
    Future<String> call = post(ORDERS, "order", PATIENCE);
    assertThatThrownBy(call::get)
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the catalog is closed");
  }

  @Test
  final void a_call_in_flight_at_a_killed_instance_fails_and_is_not_repeated() throws Exception {
    ScriptedHttpServer a = instance("a");
    ScriptedHttpServer b = instance("b");
    call(ORDERS); // the clients retry by themselves on a pooled connection
    a.freeze();
    Future<String> inFlight = post(ORDERS, "order", PATIENCE);
    until(() -> a.received().size() == 2);
    a.close();
    assertThatThrownBy(inFlight::get)
        .cause()
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(ConnectException.class);
    assertThat(b.received()).isEmpty();
    assertThat(call(ORDERS)).isEqualTo("b");
  }

  @Test
  final void a_timeout_ejects_a_frozen_instance_and_the_call_is_not_repeated() throws Exception {
    ScriptedHttpServer a = instance("a");
    ScriptedHttpServer b = instance("b");
    call(ORDERS); // so that loading classes does not use up the timeout
    a.freeze();
    assertThatThrownBy(() -> post(ORDERS, "order", Duration.ofMillis(500)).get())
        .hasCauseInstanceOf(IOException.class);
    assertThat(b.received()).isEmpty();
    assertThat(catalog.probed()).containsExactly("a");
    assertThat(call(ORDERS)).isEqualTo("b");
  }

  @Test
  final void a_frozen_instance_gets_one_call_before_any_timeout() throws Exception {
    isBalanced = true;
    ScriptedHttpServer frozen = instance("a");
    frozen.freeze();
    instance("b");
    instance("c");
    instance("d");
    for (int i = 0; i < 100; i++) {
      int lost = frozen.received().size();
      Future<String> call = post(ORDERS, "order", PATIENCE);
      until(() -> call.isDone() || frozen.received().size() > lost);
    }
    assertThat(frozen.received()).hasSize(1);
  }

  @Test
  final void server_errors_are_returned_and_five_in_a_row_eject() throws Exception {
    instance("a").respond(request -> response("500 Error", "error"));
    instance("b");
    for (int i = 0; i < 5; i++) {
      assertThat(call(ORDERS)).isEqualTo("error");
    }
    assertThat(call(ORDERS)).isEqualTo("b");
    assertThat(catalog.probed()).isEmpty();
  }

  @Test
  final void cancelling_closes_the_connection_and_ejects_nothing() throws Exception {
    ScriptedHttpServer a = instance("a");
    instance("b");
    a.freeze();
    Future<String> call = post(ORDERS, "order", PATIENCE);
    until(() -> a.received().size() == 1);
    call.cancel(true);
    until(() -> a.open() == 0);
    a.respond(request -> response("200 OK", "a"));
    assertThat(call(ORDERS)).isEqualTo("a");
    assertThat(catalog.probed()).isEmpty();
  }

  @Test
  final void a_call_has_ended_when_its_response_begins() throws Exception {
    ScriptedHttpServer a = instance("a");
    instance("b");
    a.respond(request -> "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\npart");
    Future<String> stream = post(ORDERS, "order", PATIENCE);
    until(() -> a.received().size() == 1);
    a.respond(request -> response("200 OK", "a"));
    assertThat(call(ORDERS)).isEqualTo("a");
    a.close();
    assertThatThrownBy(stream::get).hasCauseInstanceOf(IOException.class);
    assertThat(catalog.probed()).isEmpty();
  }

  @Test
  final void a_call_without_an_instance_says_why() {
    assertFailsBecause(Reason.ABSENT, "no service orders");
    catalog.freshness(Cause.UNAVAILABLE.unknown("not joined"));
    assertFailsBecause(Reason.UNKNOWN, "not joined");
    catalog.freshness(Freshness.CURRENT);
    catalog.put("a", orders().port(1).drainingUntil(Instant.EPOCH).build());
    assertFailsBecause(Reason.NONE_ELIGIBLE, "1 registered");
  }

  @Test
  final void the_first_call_waits_for_the_catalog() throws Exception {
    catalog.pending(true);
    Future<String> call = post(ORDERS, "order", PATIENCE);
    until(catalog::wasRequested);
    instance("a");
    catalog.pending(false);
    assertThat(call.get()).isEqualTo("a");
  }

  private void assertFailsBecause(Reason reason, String text) {
    assertThatThrownBy(() -> call(ORDERS))
        .cause()
        .isInstanceOfSatisfying(
            NoInstanceException.class, e -> assertThat(e.reason()).isEqualTo(reason))
        .hasMessageContaining(text);
  }
}
