package io.paceline.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.paceline.common.tls.PemTls;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hostile clients, without sockets and in virtual time. */
class TlsConnectionTest {
  private boolean clientReads = true;
  private final EmbeddedChannel client = new EmbeddedChannel();
  private final EmbeddedChannel server =
      new EmbeddedChannel() {
        @Override
        protected void doWrite(ChannelOutboundBuffer unsent) throws Exception {
          if (clientReads) {
            super.doWrite(unsent);
          }
        }
      };

  private SslHandler clientTls;

  @BeforeEach
  void connect(@TempDir Path directory) throws IOException {
    var ca = new TestCa(directory, "ca");
    TestCa.Issued files = ca.issue("dns");
    client.freezeTime();
    server.freezeTime();
    clientTls = new SslHandler(PemTls.client(ca.file()).clientEngine());
    client.pipeline().addLast(clientTls);
    server
        .pipeline()
        .addLast(new TlsConnection(PemTls.server(files.certificate(), files.key()).serverEngine()));
  }

  @AfterEach
  void release() {
    client.releaseOutbound();
    server.releaseOutbound();
    server.releaseInbound();
  }

  @Test
  void unfinished_handshake_is_closed_after_five_seconds() {
    deliver(client, server);
    assertThat(server.isOpen()).isTrue();
    server.advanceTimeBy(5, TimeUnit.SECONDS);
    server.runPendingTasks();
    assertThat(server.isOpen()).isFalse();
  }

  /** TLS replies to key updates regardless of backpressure (RFC 8446 section 4.6.3). */
  @Test
  void client_that_requests_key_updates_without_reading_is_closed() {
    for (int flight = 0; flight < 2; flight++) {
      deliver(client, server);
      deliver(server, client);
    }
    clientReads = false;
    assertThatThrownBy(() -> requestKeyUpdates(3_000)).hasMessageContaining("does not consume");
    assertThat(server.isOpen()).isFalse();
  }

  private void requestKeyUpdates(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      clientTls.engine().beginHandshake();
      client.writeOutbound(Unpooled.wrappedBuffer(new byte[1]));
      deliver(client, server);
    }
  }

  private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
    while (to.isOpen() && !from.outboundMessages().isEmpty()) {
      to.writeInbound(from.outboundMessages().remove());
    }
  }
}
