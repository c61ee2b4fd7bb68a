package io.paceline.sidecar.log;

import io.paceline.common.internal.concurrent.OwnedThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * An output stream that never blocks on a slow reader. Writing directly to a full pipe would hang
 * any thread that logs, stalling health checks or gossip. Instead, writes are copied into a ring
 * buffer, which a daemon thread drains to the target. A write that does not fit is dropped
 * entirely. Writing does not allocate memory. Thread-safe.
 */
final class BackgroundOutput extends OutputStream {
  private final OutputStream target;
  private final LongConsumer onRecovered;
  private final byte[] ring;

  // Guarded by this. Pending bytes begin at the index "start", and may wrap around.
  private int start;
  private int waiting;
  private long dropped;
  private long droppedAndReported;

  private BackgroundOutput(OutputStream target, int capacity, LongConsumer onRecovered) {
    this.target = target;
    this.onRecovered = onRecovered;
    this.ring = new byte[capacity];
  }

  /**
   * Starts the thread that writes to the target.
   *
   * @param onRecovered called with the number of dropped writes when the reader has caught up
   */
  static BackgroundOutput start(OutputStream target, int capacity, LongConsumer onRecovered) {
    BackgroundOutput output = new BackgroundOutput(target, capacity, onRecovered);
    OwnedThreads.daemon("paceline-log", output::copyToTarget).start();
    return output;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    if (length > ring.length - waiting) {
      dropped++;
      return;
    }
    int end = (start + waiting) % ring.length;
    int beforeWrap = Math.min(length, ring.length - end);
    System.arraycopy(bytes, offset, ring, end, beforeWrap);
    System.arraycopy(bytes, offset + beforeWrap, ring, 0, length - beforeWrap);
    waiting += length;
    notifyAll();
  }

  /** Returns the number of writes that were dropped since startup. */
  synchronized long dropped() {
    return dropped;
  }

  /** Waits until all bytes have been written to the target, or the timeout expires. */
  synchronized void awaitWritten(long timeoutNanos) throws InterruptedException {
    long deadline = System.nanoTime() + timeoutNanos;
    while (waiting > 0 && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
  }

  private void copyToTarget() {
    try {
      while (true) {
        long lost = copyWaitingBytes();
        if (lost > 0) {
          onRecovered.accept(lost);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Copies buffered bytes to the target, and returns the number of dropped writes that should now
   * be reported.
   */
  private long copyWaitingBytes() throws InterruptedException {
    int from;
    int length;
    synchronized (this) {
      while (waiting == 0) {
        wait();
      }
      from = start;
      length = Math.min(waiting, ring.length - start);
    }
    try {
      target.write(ring, from, length);
    } catch (IOException _) {
      // The log reader has exited, so there is nowhere to report the error.
    }
    synchronized (this) {
      start = (start + length) % ring.length;
      waiting -= length;
      notifyAll();
      long lost = waiting == 0 ? dropped - droppedAndReported : 0;
      droppedAndReported += lost;
      return lost;
    }
  }
}
