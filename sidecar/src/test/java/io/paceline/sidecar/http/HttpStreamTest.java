package io.paceline.sidecar.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permissions;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.testing.Promise;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests streaming responses over real loopback sockets. */
class HttpStreamTest {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final String GET = "GET /x?token=s HTTP/1.1\r\nHost: localhost\r\n\r\n";

  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final HttpStream stream = new HttpStream(self -> closed.complete(null));
  private volatile HttpTokens tokens =
      HttpTokens.of("s", Identity.ofToken("t", Permissions.OPERATE));
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server =
        HttpServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            call -> CompletableFuture.completedStage(HttpReply.streaming("text/plain", stream)),
            HttpSecurity.NONE.withTokens(secret -> tokens.identify(secret)),
            new Faults(HttpServer.class),
            new HeapBudget());
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void parts_are_sent_one_by_one_and_end_with_the_last_chunk() throws IOException {
    assertThat(stream.offer(Bytes.utf8("before\n"))).isTrue();
    try (Socket client = connect()) {
      BufferedReader in = reader(client);
      assertThat(in.readLine()).isEqualTo("HTTP/1.1 200 OK");
      readUntil(in, "before");
      assertThat(stream.offer(Bytes.utf8("after\n"))).isTrue();
      readUntil(in, "after");
      stream.offer(Bytes.utf8("last\n"));
      stream.end();
      readUntil(in, "last");
      readUntil(in, "0"); // the last chunk
      assertThat(in.readLine()).isEmpty();
      assertThat(in.readLine()).isNull();
      assertThat(stream.offer(Bytes.utf8("too late"))).isFalse();
    }
    await(closed);
  }

  @Test
  void slow_reader_has_a_bounded_buffer_and_gets_every_accepted_part() throws IOException {
    try (Socket client = connect()) {
      BufferedReader in = reader(client);
      // Wait for the headers, after which the stream accepts chunks.
      readUntil(in, "");
      String filler = "x".repeat(8 << 10);
      int taken = 0;
      int refused = 0;
      // Keep offering after a refusal, because the socket buffers have to fill up first.
      while (refused < 100) {
        if (stream.offer(Bytes.utf8(taken + filler + "\n"))) {
          taken++;
        } else {
          refused++;
          Thread.onSpinWait();
        }
        assertThat(taken).isLessThan(10_000);
      }
      stream.end();
      for (int i = 0; i < taken; i++) {
        readUntil(in, i + filler);
      }
    }
  }

  @Test
  void disconnect_is_detected_on_an_idle_stream() throws IOException {
    try (Socket client = connect()) {
      readUntil(reader(client), "");
    }
    await(closed);
    assertThat(stream.offer(Bytes.utf8("never read"))).isFalse();
  }

  @Test
  void closing_the_server_ends_the_stream_with_the_last_chunk() throws IOException {
    try (Socket client = connect()) {
      BufferedReader in = reader(client);
      readUntil(in, "");
      server.close();
      assertThat(in.readLine()).isEqualTo("0");
    }
    await(closed);
  }

  @Test
  @Promise("T5")
  void stream_is_closed_when_its_token_is_revoked() throws IOException {
    try (Socket client = connect()) {
      BufferedReader in = reader(client);
      readUntil(in, "");
      tokens = HttpTokens.NONE;
      assertThat(in.readLine()).isNull();
    }
    await(closed);
  }

  private Socket connect() throws IOException {
    Socket client = new Socket(server.address().getAddress(), server.address().getPort());
    client.setSoTimeout(TIMEOUT_MILLIS);
    client.getOutputStream().write(GET.getBytes(UTF_8));
    return client;
  }

  private static BufferedReader reader(Socket client) throws IOException {
    return new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
  }

  private static void readUntil(BufferedReader in, String wanted) throws IOException {
    String line = in.readLine();
    while (line != null && !line.equals(wanted)) {
      line = in.readLine();
    }
    assertThat(line).isNotNull();
  }

  private static void await(CompletableFuture<Void> future) {
    future.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
  }
}
