package io.paceline.internal.wiring;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes started components in reverse order, even after a partial start. Thread-safe. */
public final class Closer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Closer.class);

  private final Deque<AutoCloseable> started = new ConcurrentLinkedDeque<>();

  /** Registers a component to be closed later, and returns it. */
  public <T extends AutoCloseable> T add(T part) {
    started.push(part);
    return part;
  }

  /** Closes all components, continuing even if one of them throws. Idempotent. */
  @Override
  public void close() {
    for (AutoCloseable part = started.poll(); part != null; part = started.poll()) {
      try {
        part.close();
      } catch (Exception e) {
        log.warn(
            "could not close {}; closing the other components: {}",
            part.getClass().getSimpleName(),
            e.toString());
      }
    }
  }
}
