package io.paceline.http.internal.proxy;

import io.paceline.catalog.Bytes;
import io.paceline.consul.internal.client.ResponseReader;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Copies a server response to a client on a proxy thread. A client that blocks the thread for a
 * total of one second counts as slow and needs a permit to continue. This keeps slow clients from
 * starving session renewals.
 */
final class ResponseRelay implements ResponseReader<HttpReply> {
  /**
   * The chunk size. Smaller responses are sent whole rather than streamed, so the connection can be
   * reused.
   */
  private static final int PART_BYTES = 32 << 10;

  private static final Duration SLOW_AFTER = Duration.ofSeconds(1);
  private static final Duration PART_TIMEOUT = Duration.ofSeconds(10);

  private final CompletableFuture<HttpReply> reply;
  private final Semaphore slowClients;
  private long waitedNanos;
  private boolean hasPermit;

  /**
   * Creates a relay. For a large response, {@code reply} completes after the first chunk and the
   * rest of the body is streamed.
   */
  ResponseRelay(CompletableFuture<HttpReply> reply, Semaphore slowClients) {
    this.reply = reply;
    this.slowClients = slowClients;
  }

  @Override
  public HttpReply read(int status, Map<String, String> headers, InputStream body)
      throws IOException {
    Bytes first = nextPart(body);
    if (first.size() < PART_BYTES) {
      return HttpReply.of(status, headers, first);
    }
    HttpStream stream = new HttpStream(closed -> {});
    HttpReply streamed = HttpReply.of(status, headers, Bytes.EMPTY, Optional.of(stream));
    put(stream, first);
    reply.complete(streamed);
    try {
      for (Bytes part = nextPart(body); !part.isEmpty(); part = nextPart(body)) {
        put(stream, part);
      }
    } catch (IOException | RuntimeException e) {
      stream.abort();
      throw e;
    } finally {
      if (hasPermit) {
        slowClients.release();
      }
    }
    stream.end();
    return streamed;
  }

  private static Bytes nextPart(InputStream body) throws IOException {
    return Bytes.wrap(body.readNBytes(PART_BYTES));
  }

  private void put(HttpStream stream, Bytes part) throws IOException {
    long start = System.nanoTime();
    if (!stream.put(part, SLOW_AFTER.minusNanos(waitedNanos))) {
      hasPermit = hasPermit || slowClients.tryAcquire();
      if (!hasPermit || !stream.put(part, PART_TIMEOUT)) {
        throw new IOException("the client reads the response too slowly");
      }
    }
    waitedNanos += System.nanoTime() - start;
  }
}
