package io.paceline.sidecar.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.sidecar.http.RequestReader.Received;
import io.paceline.testing.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestReaderTest {
  private static final int BUDGET = 100;

  private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

  private final FairBudget<InetAddress> bodies =
      new FairBudget<>(new HeapBudget().open(HeapShare.HTTP_REQUESTS, 2 * BUDGET));
  private final RequestReader first = reader();
  private final RequestReader second = reader();

  private RequestReader reader() {
    var own = new InetSocketAddress(InetAddress.getLoopbackAddress(), 8500);
    return new RequestReader(
        new AccessGuard(own, HttpSecurity.NONE), AuditLog.NONE, bodies, CLIENT);
  }

  private static HttpRequest head(String host) {
    var head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/x");
    head.headers().set(HttpHeaderNames.HOST, host);
    return head;
  }

  private static HttpObject body(int bytes) {
    return new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytes]));
  }

  private static Received received(RequestReader reader, HttpObject part) {
    return Objects.requireNonNull(reader.read(part));
  }

  private boolean isFree(int bytes) {
    return bodies.room(CLIENT) >= bytes;
  }

  @Test
  void request_is_complete_only_after_its_last_chunk() {
    assertThat(first.read(head("localhost"))).isNull();
    assertThat(first.read(body(3))).isNull();
    assertThat(first.read(body(4))).isNull();
    Received received = received(first, LastHttpContent.EMPTY_LAST_CONTENT);
    assertThat(received.call().path()).isEqualTo("/x");
    assertThat(received.call().body().size()).isEqualTo(7);
    assertThat(received.keepAlive()).isTrue();
  }

  @Test
  @Promise("L7")
  void rejected_request_has_no_body_in_memory() {
    Received received = received(first, head("evil.example"));
    assertThat(received.rejection()).contains(Rejection.FOREIGN_HOST);
    assertThat(first.read(body(BUDGET))).isNull();
    assertThat(isFree(BUDGET)).isTrue();
    assertThat(first.isInsideRequest()).isTrue();
    assertThat(first.read(LastHttpContent.EMPTY_LAST_CONTENT)).isNull();
    assertThat(first.isInsideRequest()).isFalse();
  }

  @Test
  @Promise({"L7", "L8"})
  void bodies_of_all_connections_together_are_bounded() {
    first.read(head("localhost"));
    first.read(body(60));
    second.read(head("localhost"));
    assertThat(second.read(body(40))).isNull();
    Received received = received(second, body(1));
    assertThat(received.rejection()).contains(Rejection.BODIES_TOO_LONG);
    assertThat(isFree(40)).as("what the rejected one had").isTrue();
  }

  @Test
  void body_is_counted_until_the_request_is_answered_or_the_connection_closes() {
    first.read(head("localhost"));
    first.read(body(60));
    Received received = received(first, LastHttpContent.EMPTY_LAST_CONTENT);
    assertThat(isFree(41)).isFalse();
    first.release(received.call().body().size());
    assertThat(isFree(BUDGET)).isTrue();

    second.read(head("localhost"));
    second.read(body(60));
    second.close();
    assertThat(isFree(BUDGET)).isTrue();
    first.release(received.call().body().size());
    assertThat(isFree(BUDGET + 1)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"//v1/a//b?c", "http://localhost:8500/v1/a//b?c", "HTTPS://[::1]//v1/a//b?c"})
  void absolute_targets_and_leading_slashes_name_the_same_path(String target) {
    first.read(head("localhost").setUri(target));
    HttpCall call = received(first, LastHttpContent.EMPTY_LAST_CONTENT).call();
    assertThat(call.path()).isEqualTo("/v1/a//b");
    assertThat(call.has("c")).isTrue();
  }

  @Test
  void authority_of_an_absolute_target_replaces_the_host_header() {
    assertThat(received(first, head("localhost").setUri("http://evil.example/x")).rejection())
        .contains(Rejection.FOREIGN_HOST);
  }

  @Test
  void http_1_0_needs_no_host_header() {
    assertThat(first.read(new DefaultHttpRequest(HttpVersion.HTTP_1_0, HttpMethod.GET, "/healthz")))
        .isNull();
    assertThat(received(first, LastHttpContent.EMPTY_LAST_CONTENT).rejection()).isEmpty();
  }

  @Test
  void a_body_is_charged_for_its_values() {
    first.read(head("localhost"));
    first.read(
        new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[] {'1', ',', '2', ',', '3'})));

    assertThat(received(first, LastHttpContent.EMPTY_LAST_CONTENT).rejection())
        .contains(Rejection.BODIES_TOO_LONG);
    assertThat(isFree(BUDGET)).isTrue();
  }

  @Test
  @Promise("L8")
  void only_a_large_head_is_charged_and_until_later_heads_replace_it() {
    assertThat(first.chargeHeads(HttpLimits.HEAD_BYTES_FREE + BUDGET / 2)).isTrue();
    assertThat(second.chargeHeads(HttpLimits.HEAD_BYTES_FREE)).isTrue();
    assertThat(second.chargeHeads(1)).isFalse();

    first.read(head("localhost"));
    first.read(head("localhost"));
    first.chargeHeads(100);
    assertThat(isFree(BUDGET)).isTrue();
  }
}
