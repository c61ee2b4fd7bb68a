package io.paceline.dns.server;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Future;
import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.common.tls.PemTls;
import io.paceline.common.validation.DisplayText;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.dns.query.DnsCounters;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Paces, starts and counts the TLS handshakes of a server. Thread-safe. */
final class TlsHandshakes {
  private static final Logger log = LoggerFactory.getLogger(TlsHandshakes.class);

  /** Pools heap buffers too: the JDK needs one of 16 KiB for each record, however short. */
  private static final ByteBufAllocator BUFFERS =
      new PooledByteBufAllocator(true, 1, 1, 8_192, 4, 16, 4, false);

  private final PemTls files;
  private final TokenBucket rate;
  private final TokenBucket warnings = TokenBucket.onePer(Duration.ofMinutes(1));
  private final DnsCounters counters;

  TlsHandshakes(DnsTlsConfig config, DnsCounters counters) throws IOException {
    this.files = PemTls.server(config.certificateFile(), config.keyFile());
    this.rate = new TokenBucket(config.handshakesPerSecond());
    this.counters = counters;
  }

  /** Reserves a handshake, and returns the nanoseconds until it may begin. */
  synchronized long reserve(long nowNanos) {
    return rate.reserve(nowNanos);
  }

  /** Puts TLS in front of the handlers of a new channel. */
  void secure(SocketChannel channel, InetAddress client) {
    var tls = new TlsConnection(files.serverEngine());
    channel.config().setAllocator(BUFFERS);
    channel.pipeline().addFirst(tls);
    tls.handshakeFuture().addListener(handshake -> count(handshake, client));
  }

  private synchronized void count(Future<?> handshake, InetAddress client) {
    if (handshake.isSuccess()) {
      counters.tlsHandshakes.increment();
      return;
    }
    counters.tlsHandshakesFailed.increment();
    // A TCP health check connects and closes, which deserves no warning.
    if (!(handshake.cause() instanceof ClosedChannelException)
        && warnings.tryTake(System.nanoTime())) {
      log.warn(
          "TLS handshake with {} failed; connection closed (logged once a minute): {}",
          DisplayText.of(client),
          DisplayText.excerpt(String.valueOf(handshake.cause().getMessage())));
    }
  }
}
