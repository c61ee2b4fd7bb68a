package io.paceline.wan.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

final class LinkFailureTest {
  @Test
  void a_handshake_that_the_peer_abandons_is_not_reported_as_a_broken_cipher() {
    SSLException alert =
        new SSLException("Insufficient buffer remaining for AEAD cipher fragment (2).");

    assertThat(LinkFailure.describe(alert)).isEqualTo(LinkFailure.CLOSED);
  }

  @Test
  void only_another_protocol_gets_the_hint_and_no_text_is_null_or_a_dump() {
    assertThat(LinkFailure.describe(new NotSslRecordException("not a record: 0a000000ff")))
        .contains("not the gossip port")
        .doesNotContain("0a00");
    assertThat(
            Stream.of(
                    new ConnectTimeoutException("connection timed out after 5000 ms: /10.0.0.1"),
                    new ConnectException("finishConnect(..) failed: Connection refused"),
                    new NoRouteToHostException("null: /10.0.0.1:8302"),
                    new IOException())
                .map(LinkFailure::describe))
        .containsExactly("timed out", "Connection refused", "no route to host", "IOException");
  }
}
