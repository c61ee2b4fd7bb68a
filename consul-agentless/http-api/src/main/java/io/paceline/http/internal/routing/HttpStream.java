package io.paceline.http.internal.routing;

import io.paceline.catalog.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A streaming response body. A producer offers parts, and the connection sends them as fast as the
 * client reads. A part that would exceed the buffer limit, {@link #MAX_BYTES}, is rejected, and the
 * producer decides what to do with it. Thread-safe.
 */
public final class HttpStream {
  /** The maximum number of bytes that a stream buffers for a slow client. */
  public static final int MAX_BYTES = 128 << 10;

  private final Consumer<HttpStream> onClosed;

  // Guarded by this.
  private final Deque<Bytes> parts = new ArrayDeque<>();
  private int waiting;
  private boolean ended;
  private boolean closed;
  private boolean finite;
  private boolean aborted;
  private @Nullable Runnable onOffered;
  private @Nullable Runnable onDrained;

  /**
   * Creates a stream that has no reader yet.
   *
   * @param onClosed called once, on any thread, when the stream stops accepting parts
   */
  public HttpStream(Consumer<HttpStream> onClosed) {
    this.onClosed = onClosed;
  }

  /** Creates a stream for a body that is incomplete unless {@link #end} is called. */
  public static HttpStream finite(Consumer<HttpStream> onClosed) {
    HttpStream stream = new HttpStream(onClosed);
    stream.finite = true;
    return stream;
  }

  /**
   * Offers a part to the stream, and returns whether the part was accepted. An empty buffer accepts
   * a part of any size.
   */
  public boolean offer(Bytes part) {
    Runnable callback;
    synchronized (this) {
      boolean full = waiting > 0 && waiting + part.size() > MAX_BYTES;
      if (ended || closed || full) {
        return false;
      }
      parts.add(part);
      waiting += part.size();
      callback = onOffered;
    }
    run(callback);
    return true;
  }

  /**
   * Closes the connection without sending the terminating chunk, so the client can tell that the
   * body is incomplete.
   */
  public void abort() {
    synchronized (this) {
      aborted = true;
      // Discard buffered parts, or a client that has stopped reading would keep the connection
      // open.
      parts.clear();
    }
    end();
  }

  /** Returns whether the buffer is empty. */
  public synchronized boolean isDrained() {
    return parts.isEmpty();
  }

  /**
   * Schedules a one-time task to run as soon as the buffer is empty, replacing any pending task.
   * The task may run on the connection's event loop. It never runs after the stream is closed.
   */
  public void whenDrained(Runnable task) {
    synchronized (this) {
      if (ended || closed) {
        return;
      }
      if (!parts.isEmpty()) {
        onDrained = task;
        return;
      }
    }
    task.run();
  }

  /** Ends the body. Buffered parts are still sent. */
  public void end() {
    Runnable callback;
    synchronized (this) {
      ended = true;
      callback = onOffered;
    }
    run(callback);
  }

  private static void run(@Nullable Runnable callback) {
    if (callback != null) {
      callback.run();
    }
  }

  // Methods called by the connection.

  /** Sets the callback that runs each time a part is offered. */
  public synchronized void onOffered(Runnable callback) {
    onOffered = callback;
  }

  /** Removes and returns the next part, or returns null if the buffer is empty. */
  public @Nullable Bytes poll() {
    Bytes part;
    Runnable drained = null;
    synchronized (this) {
      part = parts.poll();
      waiting -= part == null ? 0 : part.size();

      if (parts.isEmpty()) {
        drained = onDrained;
        onDrained = null;
      }
    }
    run(drained);
    return part;
  }

  /**
   * Returns whether the stream was aborted or is an unfinished finite body. If so, ending the
   * response normally would hide the truncation from the client.
   */
  public synchronized boolean isIncomplete() {
    return aborted || (finite && !isOver());
  }

  /** Returns whether the body has ended and all its parts have been consumed. */
  public synchronized boolean isOver() {
    return ended && parts.isEmpty();
  }

  /** Closes the stream and discards any buffered parts. Idempotent. */
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      parts.clear();

      onOffered = null;
      onDrained = null;
    }
    onClosed.accept(this);
  }
}
