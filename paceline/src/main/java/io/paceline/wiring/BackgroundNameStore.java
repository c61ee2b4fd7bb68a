package io.paceline.wiring;

import io.paceline.common.concurrent.CoalescedTask;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.consul.read.ServiceNameStore;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the latest service names on a shared background thread, so that callers never block on
 * disk writes. Thread-safe.
 */
final class BackgroundNameStore implements ServiceNameStore, AutoCloseable {
  private final ServiceNameStore file;
  private final AtomicReference<@Nullable Set<String>> unwritten = new AtomicReference<>();
  private final CoalescedTask writer =
      new CoalescedTask("the names of Consul's services", this::flush, SharedThreads.EXECUTOR);
  private boolean closed; // guarded by this

  BackgroundNameStore(ServiceNameStore file) {
    this.file = file;
  }

  @Override
  public synchronized Optional<Set<String>> read() {
    return file.read();
  }

  @Override
  public void write(Set<String> names) {
    unwritten.set(names);
    writer.wake();
  }

  private synchronized void flush() {
    Set<String> names = unwritten.getAndSet(null);
    if (names != null && !closed) {
      file.write(names);
    }
  }

  /** Flushes any pending write. Subsequent writes are ignored. */
  @Override
  public synchronized void close() {
    flush();
    closed = true;
  }
}
