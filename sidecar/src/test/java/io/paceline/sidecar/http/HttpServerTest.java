package io.paceline.sidecar.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.paceline.catalog.Bytes;
import io.paceline.common.ListenException;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.access.Permissions;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.Promise;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests low-level HTTP handling by sending raw bytes over loopback sockets. */
class HttpServerTest {
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String SECRET = HttpTokens.newSecret();
  private static final InetSocketAddress LOOPBACK =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int READ_TIMEOUT_MILLIS = 20_000;
  private static final String GET = "GET /x HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String GET_AND_CLOSE =
      "GET /x HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

  private final Faults faults = new Faults(HttpServer.class);
  private HttpServer server = start(LONG, LONG);

  private HttpServer start(Duration readDeadline, Duration idle) {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try {
      return new HttpServer(
          ListenException.Protocol.HTTP,
          any,
          this::answer,
          HttpSecurity.NONE,
          faults,
          readDeadline,
          idle,
          new HeapBudget());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private CompletionStage<HttpReply> answer(HttpCall call) {
    String seen = call.method() + " " + call.path() + " " + call.query();
    return CompletableFuture.completedStage(HttpReply.text(200, seen + " " + call.body().size()));
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void request_is_decoded_and_answered() throws IOException {
    String answer =
        exchange(
            "PUT /a%20b/c?tag=x&tag=y&passing HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Length: 3\r\nConnection: close\r\n\r\nabc");
    assertThat(answer)
        .startsWith("HTTP/1.1 200 OK\r\n")
        .containsIgnoringCase("content-type: text/plain; charset=utf-8\r\n")
        .endsWith("PUT /a b/c {tag=[x, y], passing=[]} 3");
  }

  @Test
  void connection_serves_pipelined_requests_in_order() throws IOException {
    String second = GET_AND_CLOSE.replace("/x", "/y");
    String answer = exchange(GET + second);
    assertThat(answer.indexOf("GET /x")).isPositive();
    assertThat(answer.indexOf("GET /y")).isGreaterThan(answer.indexOf("GET /x"));
  }

  @Test
  void a_long_pipeline_waits_in_the_socket_while_the_handler_is_busy() throws IOException {
    server.close();
    server =
        new HttpServer(
            ListenException.Protocol.HTTP,
            LOOPBACK,
            call -> answer(call).thenApplyAsync(reply -> reply),
            HttpSecurity.NONE,
            faults,
            LONG,
            LONG,
            new HeapBudget());

    assertThat(exchange(GET.repeat(499) + GET_AND_CLOSE).split("HTTP/1.1 200 ")).hasSize(501);
  }

  @Test
  void a_handler_that_holds_a_request_later_still_learns_of_the_disconnect() throws IOException {
    CompletableFuture<HttpCall> asked = new CompletableFuture<>();
    CompletableFuture<HttpReply> held = new CompletableFuture<>();
    HttpHandler holdsTheFirst = call -> asked.complete(call) ? held : answer(call);
    server.close();
    server =
        new HttpServer(
            ListenException.Protocol.HTTP,
            LOOPBACK,
            holdsTheFirst,
            HttpSecurity.NONE,
            faults,
            LONG,
            LONG,
            new HeapBudget());
    try (Socket client = connect(server)) {
      client.getOutputStream().write(GET.getBytes(StandardCharsets.UTF_8));
      assertThat(asked).succeedsWithin(LONG);
      // The server has one thread, so this response proves that the first handler has returned.
      assertThat(exchange(GET_AND_CLOSE)).startsWith("HTTP/1.1 200 ");
    }

    asked.join().caller().onDisconnect(() -> held.complete(HttpReply.empty()));

    assertThat(held).succeedsWithin(LONG);
  }

  @Test
  void fragmented_request_is_reassembled() throws IOException {
    String query = "?q=" + "x".repeat(7_000); // spans several socket reads
    assertThat(exchange(GET_AND_CLOSE.replace("/x", "/x" + query)))
        .startsWith("HTTP/1.1 200 ")
        .endsWith("x]} 0");
  }

  @Test
  @Promise("T2")
  void foreign_host_name_is_rejected() throws IOException {
    assertThat(exchange("GET /x HTTP/1.1\r\nHost: evil.example\r\n\r\n"))
        .startsWith("HTTP/1.1 403 ");
    assertThat(faults.counts())
        .containsExactly(entry("request rejected: the Host header does not name this agent", 1L));
  }

  /** RFC 9112 section 3.2. */
  @Test
  void request_has_one_host_header() throws IOException {
    for (String hosts : List.of("", "Host: localhost\r\nHost: localhost\r\n")) {
      assertThat(exchange("GET /x HTTP/1.1\r\n" + hosts + "\r\n")).startsWith("HTTP/1.1 400 ");
    }
  }

  @Test
  @Promise("L7")
  void request_is_rejected_by_its_headers_before_its_body_is_there() throws IOException {
    server.close();
    server =
        HttpServer.start(LOOPBACK, routes(), withToken(Permissions.NONE), faults, new HeapBudget());
    String head = "PUT /x?token=guess HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n";
    assertThat(exchange(head + "unf")).startsWith("HTTP/1.1 403 ");
    assertThat(exchange(head.replace("9", "2000000"))).startsWith("HTTP/1.1 403 ");
    assertThat(faults.counts()).containsExactly(entry("request refused: no known token", 2L));
  }

  @Test
  void body_is_sent_after_100_continue() throws IOException {
    String head =
        GET_AND_CLOSE
            .replace("GET", "PUT")
            .replace("\r\n\r\n", "\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n");
    try (Socket client = connect(server)) {
      client.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
      byte[] proceed = client.getInputStream().readNBytes("HTTP/1.1 100 Continue".length());
      assertThat(new String(proceed, StandardCharsets.UTF_8)).isEqualTo("HTTP/1.1 100 Continue");
      client.getOutputStream().write("abc".getBytes(StandardCharsets.UTF_8));
      assertThat(readAll(client)).contains("HTTP/1.1 200 OK").endsWith(" 3");
    }
  }

  /** Unread responses can fill only the socket buffers, which hold a few MiB. */
  @Test
  @Promise("L7")
  void client_that_does_not_read_its_replies_gets_no_further_ones() throws IOException {
    int requests = 100;
    byte[] large = new byte[1 << 20];
    AtomicInteger answered = new AtomicInteger();
    HttpHandler handler =
        call -> {
          answered.incrementAndGet();
          return CompletableFuture.completedStage(HttpReply.json(Bytes.wrap(large)));
        };
    try (HttpServer generous =
            HttpServer.start(LOOPBACK, handler, HttpSecurity.NONE, faults, new HeapBudget());
        Socket client = connect(generous)) {
      client.getOutputStream().write(GET.repeat(requests).getBytes(StandardCharsets.UTF_8));
      client.getInputStream().skipNBytes(large.length);
      assertThat(answered.get()).isPositive().isLessThan(requests);
      client.getInputStream().skipNBytes((requests - 1L) * large.length);
      assertThat(answered.get()).isEqualTo(requests);
    }
  }

  @Test
  @Promise("T3")
  void token_is_required_and_permits_any_host_name() throws IOException {
    server.close();
    server =
        HttpServer.start(LOOPBACK, routes(), withToken(Permissions.NONE), faults, new HeapBudget());
    assertThat(exchange(GET_AND_CLOSE))
        .startsWith("HTTP/1.1 403 ")
        .endsWith("lacks the read permission");
    for (String wrong : List.of("", "0123456789abcdef", SECRET + "x", SECRET.substring(1))) {
      assertThat(exchange(with("X-Consul-Token: " + wrong))).startsWith("HTTP/1.1 403 ");
      assertThat(exchange(with("Authorization: Bearer " + wrong))).startsWith("HTTP/1.1 403 ");
    }
    assertThat(exchange(with("X-Consul-Token: " + SECRET))).startsWith("HTTP/1.1 200 ");
    assertThat(exchange(with("Authorization: Bearer " + SECRET))).startsWith("HTTP/1.1 200 ");
    assertThat(exchange(GET_AND_CLOSE.replace("/x", "/x?token=" + SECRET)))
        .startsWith("HTTP/1.1 200 ");
    assertThat(exchange(with("X-Consul-Token: " + SECRET).replace("localhost", "paceline.example")))
        .startsWith("HTTP/1.1 200 ");
    assertThat(exchange(GET_AND_CLOSE.replace("/x", "/healthz"))).startsWith("HTTP/1.1 200 ");
    assertThat(exchange(GET_AND_CLOSE.replace("/x", "/%zz"))).startsWith("HTTP/1.1 40");
  }

  @Test
  void anonymous_reader_needs_an_allowed_host_header_and_may_not_send_a_body() throws IOException {
    server.close();
    server =
        HttpServer.start(
            LOOPBACK, routes(), withToken(Permissions.parse("read")), faults, new HeapBudget());
    assertThat(exchange(with("X-Consul-Token: of-consul"))).startsWith("HTTP/1.1 200 ");
    assertThat(exchange(GET_AND_CLOSE.replace("localhost", "evil.example")))
        .startsWith("HTTP/1.1 403 ");
    assertThat(exchange(with("Transfer-Encoding: chunked"))).startsWith("HTTP/1.1 403 ");
  }

  @Test
  @Promise("C3")
  void only_consul_tokens_are_forwarded_including_those_with_local_permissions()
      throws IOException {
    server.close();
    server =
        HttpServer.start(LOOPBACK, routes(), withToken(Permissions.NONE), faults, new HeapBudget());
    String ours = "X-Consul-Token: " + SECRET + "\r\nAuthorization: Bearer ";
    assertThat(exchange(with(ours + "of-consul"))).endsWith("token a forwards of-consul");
    assertThat(exchange(with(ours + HttpTokens.newSecret()))).endsWith("token a forwards nothing");
    assertThat(exchange(with("X-Consul-Token: listed"))).endsWith("token b forwards listed");
  }

  private static Router routes() {
    HttpHandler who =
        call ->
            CompletableFuture.completedStage(
                HttpReply.text(
                    200,
                    call.caller().identity() + " forwards " + call.aclToken().orElse("nothing")));
    return Router.builder()
        .get("/x", Permission.READ, who)
        .get("/healthz", Permission.NONE, who)
        .build();
  }

  private static HttpSecurity withToken(Permissions anonymous) {
    String file =
        HttpTokens.line("a", SECRET, Permissions.OPERATE)
            + HttpTokens.line("b", "listed", Permissions.OPERATE);
    return new HttpSecurity(HttpTokens.parse(file)::identify, anonymous, Optional.empty());
  }

  private static String with(String header) {
    return GET_AND_CLOSE.replace("\r\n\r\n", "\r\n" + header + "\r\n\r\n");
  }

  @Test
  @Interop
  void server_moves_to_another_address() throws IOException {
    InetSocketAddress old = server.address();
    server.rebind(InetAddress.getByName("127.0.0.2"));

    assertThat(server.address()).isEqualTo(new InetSocketAddress("127.0.0.2", old.getPort()));
    assertThat(exchange(GET_AND_CLOSE)).startsWith("HTTP/1.1 200 ");
    assertThatThrownBy(() -> new Socket(old.getAddress(), old.getPort()).close())
        .isInstanceOf(IOException.class);
  }

  @Test
  @Interop
  void anonymous_clients_may_name_the_address_that_the_server_has_moved_to() throws IOException {
    try (IsolatedHost host = new IsolatedHost()) {
      host.ip("address add 10.0.0.1/32 dev lo");
      host.ip("address add 10.0.0.2/32 dev lo");

      assertThat(host.run(IsolatedHost.java(MovingServer.class)))
          .contains("10.0.0.1: HTTP/1.1 403 ", "10.0.0.2: HTTP/1.1 200 ");
    }
  }

  /** Moves a server from 10.0.0.1 to 10.0.0.2, and prints its response to each Host header. */
  static final class MovingServer {
    private MovingServer() {}

    public static void main(String[] arguments) throws IOException {
      InetSocketAddress first = new InetSocketAddress("10.0.0.1", 8500);
      Faults faults = new Faults(HttpServer.class);
      try (HttpServer server =
          HttpServer.start(first, routes(), HttpSecurity.NONE, faults, new HeapBudget())) {
        server.rebind(InetAddress.getByName("10.0.0.2"));
        for (String host : List.of("10.0.0.1", "10.0.0.2")) {
          try (Socket client = connect(server)) {
            String request = GET_AND_CLOSE.replace("localhost", host);
            client.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            System.out.println(host + ": " + readAll(client));
          }
        }
      }
    }
  }

  /**
   * Such a client, for example {@code ab -k}, waits for the close unless keep-alive is confirmed.
   */
  @Test
  void http_1_0_connection_is_closed_after_its_response() throws IOException {
    assertThat(exchange("GET /x HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n"))
        .startsWith("HTTP/1.1 200 ")
        .containsIgnoringCase("connection: close");
  }

  @Test
  void more_than_64_query_parameters_are_414() throws IOException {
    String target = "/x?" + "service=a&".repeat(63) + "index=7";
    assertThat(exchange(GET_AND_CLOSE.replace("/x", target))).endsWith("index=[7]} 0");
    assertThat(exchange(GET_AND_CLOSE.replace("/x", target + "&wait=1s")))
        .startsWith("HTTP/1.1 414 ");
  }

  @Test
  void garbage_is_400() throws IOException {
    assertThat(exchange("\u0001\u0002 zork\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    assertThat(exchange(GET_AND_CLOSE.replace("/x", "/%zz"))).startsWith("HTTP/1.1 400 ");
  }

  @Test
  @Promise("L7")
  void headers_beyond_16_kib_are_431() throws IOException {
    String big = "X: " + "x".repeat(17 << 10) + "\r\n";
    assertThat(exchange("GET /x HTTP/1.1\r\nHost: localhost\r\n" + big + "\r\n"))
        .startsWith("HTTP/1.1 431 ");
  }

  @Test
  @Promise("L7")
  void more_than_100_headers_are_431() throws IOException {
    String headers = "a:b\r\n".repeat(98); // 100 including Host and Connection
    assertThat(exchange(with(headers.strip()))).startsWith("HTTP/1.1 200 ");
    assertThat(exchange(with(headers + "a:b"))).startsWith("HTTP/1.1 431 ");
  }

  @Test
  @Promise("L7")
  void request_line_beyond_32_kib_is_414() throws IOException {
    assertThat(exchange(GET_AND_CLOSE.replace("/x", "/x?filter=" + "x".repeat(31 << 10))))
        .startsWith("HTTP/1.1 200 ");
    assertThat(exchange(GET.replace("/x", "/" + "x".repeat(33 << 10))))
        .startsWith("HTTP/1.1 414 ")
        .contains("32768 bytes");
  }

  @Test
  @Promise("L7")
  void body_of_1_mib_is_taken_and_one_byte_more_is_413() throws IOException {
    assertThat(exchange(put(1 << 20))).startsWith("HTTP/1.1 200 ").endsWith(" 1048576");
    assertThat(exchange(put((1 << 20) + 1))).startsWith("HTTP/1.1 413 ");
  }

  @Test
  void body_without_a_length_is_bounded_too() throws IOException {
    String chunk = Integer.toHexString(1 << 16) + "\r\n" + "x".repeat(1 << 16) + "\r\n";
    String chunked =
        "PUT /x HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
            + chunk.repeat(17);
    assertThat(exchange(chunked)).startsWith("HTTP/1.1 413 ");
  }

  @Test
  @Promise("L7")
  @Interop // waits 3 s for the request timeout
  void slow_request_is_aborted() throws IOException {
    server.close();
    // The deadline must be long enough for the server to read the first bytes, even on a busy host.
    server = start(Duration.ofSeconds(3), LONG);
    try (Socket silent = connect(server)) {
      assertThat(exchange("GET /x HTTP/1.1\r\nHost: loc")).isEmpty();
      assertThat(readAll(silent)).isEmpty();
    }
    assertThat(faults.counts())
        .containsExactly(entry("connection closed: its request took too long", 1L));
  }

  @Test
  @Promise("L7")
  void idle_connection_is_closed_after_its_response() throws IOException {
    server.close();
    server = start(LONG, SHORT);
    assertThat(exchange(GET)).startsWith("HTTP/1.1 200 "); // a keep-alive request
  }

  @Test
  void address_in_use_is_reported() {
    assertThatThrownBy(
            () ->
                HttpServer.start(
                    server.address(), this::answer, HttpSecurity.NONE, faults, new HeapBudget()))
        .isInstanceOf(BindException.class)
        .hasMessageContaining("HTTP")
        .hasMessageContaining(":" + server.address().getPort());
  }

  @Test
  void closing_sends_the_pending_response() throws IOException {
    CompletableFuture<HttpCall> asked = new CompletableFuture<>();
    CompletableFuture<HttpReply> due = new CompletableFuture<>();
    HttpServer draining =
        HttpServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            call -> {
              asked.complete(call);
              return due;
            },
            HttpSecurity.NONE,
            faults,
            new HeapBudget());
    try (Socket client = connect(draining)) {
      client.getOutputStream().write(GET.getBytes(StandardCharsets.UTF_8));
      asked.orTimeout(READ_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
      CompletableFuture<Void> closed = CompletableFuture.runAsync(draining::close);
      due.complete(HttpReply.text(200, "just in time"));
      closed.join();
      assertThat(readAll(client)).endsWith("just in time");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"index=7", "hash=abc", "linger=1m"})
  void closing_ends_a_blocking_or_lingering_request_while_it_still_waits_for_other_responses(
      String query) throws Exception {
    CountDownLatch asked = new CountDownLatch(2);
    CompletableFuture<HttpReply> due = new CompletableFuture<>();
    HttpHandler handler =
        call -> {
          if (call.has("linger")) {
            call.caller().linger();
          }
          asked.countDown();
          return due;
        };
    HttpServer draining =
        HttpServer.start(LOOPBACK, handler, HttpSecurity.NONE, faults, new HeapBudget());
    try (Socket watcher = connect(draining);
        Socket client = connect(draining)) {
      watcher
          .getOutputStream()
          .write(GET.replace("/x", "/x?" + query).getBytes(StandardCharsets.UTF_8));
      client.getOutputStream().write(GET.getBytes(StandardCharsets.UTF_8));
      assertThat(asked.await(READ_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();

      CompletableFuture<Void> closed = CompletableFuture.runAsync(draining::close);

      assertThat(readAll(watcher)).isEmpty();
      due.complete(HttpReply.text(200, "just in time"));
      closed.join();
      assertThat(readAll(client)).endsWith("just in time");
    }
  }

  private static String put(int bytes) {
    return "PUT /x HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
        + bytes
        + "\r\n\r\n"
        + "x".repeat(bytes);
  }

  /** Sends the request and reads the response until the server closes the connection. */
  private String exchange(String request) throws IOException {
    try (Socket client = connect(server)) {
      try {
        client.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      } catch (IOException e) {
        // The server may respond and close before the whole request is sent.
      }
      return readAll(client);
    }
  }

  private static Socket connect(HttpServer server) throws IOException {
    Socket client = new Socket(server.address().getAddress(), server.address().getPort());
    client.setSoTimeout(READ_TIMEOUT_MILLIS);
    return client;
  }

  private static String readAll(Socket client) throws IOException {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    InputStream in = client.getInputStream();
    try {
      in.transferTo(answer);
    } catch (java.net.SocketException e) {
      // The connection was reset after the response, so return what was read.
    }
    return Bytes.wrap(answer.toByteArray()).utf8();
  }
}
