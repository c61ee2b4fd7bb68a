package io.paceline.probes.internal;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Shows that a server reads from a connection, without sending it a request. */
final class HalfClose {
  private HalfClose() {}

  /**
   * Ends our side of the connection after a pause. Completes when the server has closed its side in
   * response, and fails if it does so earlier.
   */
  static CompletableFuture<Void> after(Duration pause, Channel channel) {
    return ProbeRun.toFuture(channel.eventLoop().schedule(() -> {}, pause.toNanos(), NANOSECONDS))
        .thenCompose(
            _ -> {
              if (!channel.isActive()) {
                return CompletableFuture.failedFuture(new IOException("closed by the server"));
              }
              SslHandler ssl = channel.pipeline().get(SslHandler.class);
              (ssl == null ? channel.newSucceededFuture() : ssl.closeOutbound())
                  .addListener(_ -> ((SocketChannel) channel).shutdownOutput());
              return ProbeRun.toFuture(channel.closeFuture());
            });
  }
}
