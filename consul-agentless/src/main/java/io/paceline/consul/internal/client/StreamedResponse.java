package io.paceline.consul.internal.client;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpResponse;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A streamed response of any length, consumed with blocking reads. The request's deadline applies
 * to the headers, and then to each wait for more of the body. A slow reader causes backpressure on
 * the socket. Thread-safe.
 */
final class StreamedResponse implements AutoCloseable {
  private static final int BUFFERED_BYTES_MAX = 64 << 10;
  private static final List<String> HOP_HEADERS =
      List.of(
          "Connection", "Keep-Alive", "Transfer-Encoding", "Content-Length", "Content-Encoding");

  private final Executor loop;
  private final Exchange exchange;

  // guarded by this
  private final Queue<ByteBuffer> parts = new ArrayDeque<>();
  private int bufferedBytes;
  private @Nullable HttpResponse head;
  private @Nullable ConsulException failure;
  private boolean complete;

  StreamedResponse(HttpTransport transport, ConsulAddress server, WireRequest request) {
    this.loop = transport::onLoop;
    this.exchange = transport.newExchange(server, request, new Arrivals());
  }

  Exchange exchange() {
    return exchange;
  }

  /**
   * Waits for the response, regardless of its status, and passes it to the reader. Call it once.
   *
   * @throws ConsulException if there is no complete response, or the reader fails
   */
  <T> T read(ResponseReader<T> reader) throws ConsulException {
    try {
      HttpResponse response = awaitHead();
      Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      response.headers().forEach(header -> headers.putIfAbsent(header.getKey(), header.getValue()));
      boolean gzipped = "gzip".equalsIgnoreCase(headers.get("Content-Encoding"));
      HOP_HEADERS.forEach(headers::remove);
      try (InputStream body = gzipped ? new GZIPInputStream(new Body()) : new Body()) {
        return reader.read(response.status().code(), headers, body);
      }
    } catch (IOException e) {
      throw e.getCause() instanceof ConsulException known
          ? known
          : new ConsulException(Kind.UNREACHABLE, exchange.server + ": " + e.getMessage(), e);
    } finally {
      close();
    }
  }

  /** Returns whether the server has sent the status and the headers. */
  synchronized boolean hasHead() {
    return head != null;
  }

  /** Aborts the request, unless the whole response has arrived. */
  @Override
  public void close() {
    loop.execute(exchange::cancel);
  }

  private synchronized HttpResponse awaitHead() throws IOException {
    while (head == null) {
      // No timeout is needed here, because the exchange enforces its own deadline.
      awaitArrival(Long.MAX_VALUE);
    }
    return head;
  }

  private synchronized int take(byte[] into, int offset, int length) throws IOException {
    long end = System.nanoTime() + exchange.request.deadline().toNanos();
    while (parts.isEmpty() && !complete) {
      awaitArrival(end - System.nanoTime());
    }
    if (parts.isEmpty()) {
      return -1;
    }
    ByteBuffer part = requireNonNull(parts.peek());
    int taken = Math.min(length, part.remaining());
    part.get(into, offset, taken);
    if (!part.hasRemaining()) {
      parts.remove();
    }
    bufferedBytes -= taken;
    if (bufferedBytes == 0 && !complete) {
      loop.execute(() -> exchange.setReading(true));
    }
    return taken;
  }

  @SuppressWarnings("WaitNotInLoop") // always called in a loop
  private synchronized void awaitArrival(long nanos) throws IOException {
    if (failure != null) {
      throw new IOException(failure);
    }
    if (nanos <= 0) {
      throw new IOException(new ConsulException(Kind.UNREACHABLE, exchange.timeoutMessage()));
    }
    try {
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private synchronized void onArrival(Runnable change) {
    change.run();
    notifyAll();
  }

  /** Queues incoming response data. Runs on the event loop. */
  private final class Arrivals implements Exchange.Receiver {
    @Override
    public void onHead(HttpResponse response, Exchange from) {
      from.stopDeadline();
      onArrival(() -> head = response);
    }

    @Override
    public void onContent(ByteBuf part, Exchange from) {
      if (part.isReadable()) {
        ByteBuffer copy = ByteBuffer.wrap(ByteBufUtil.getBytes(part));
        onArrival(
            () -> {
              parts.add(copy);
              bufferedBytes += copy.remaining();
              from.setReading(bufferedBytes < BUFFERED_BYTES_MAX);
            });
      }
    }

    @Override
    public void onEnd() {
      onArrival(() -> complete = true);
    }

    @Override
    public void onFailure(ConsulException cause) {
      onArrival(() -> failure = cause);
    }
  }

  /** Reads the response body from the queue. Used on the reader's thread. */
  private final class Body extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return take(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return length == 0 ? 0 : take(into, offset, length);
    }
  }
}
