package io.paceline.sidecar.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds back log events until the log's format is known. Libraries are initialized while the
 * options are still being read, and may warn about the host. Thread-safe.
 */
final class EarlyEvents extends Filter<ILoggingEvent> {
  private final List<ILoggingEvent> events = new ArrayList<>(); // guarded by this
  private boolean holding; // guarded by this
  private @Nullable Appender<ILoggingEvent> appender; // guarded by this

  /** Makes this the appender's next filter. */
  synchronized void addTo(Appender<ILoggingEvent> target) {
    appender = target;
    target.addFilter(this);
  }

  synchronized void hold() {
    holding = true;
  }

  @Override
  public synchronized FilterReply decide(ILoggingEvent event) {
    if (!holding) {
      return FilterReply.NEUTRAL;
    }
    event.prepareForDeferredProcessing();
    events.add(event);
    return FilterReply.DENY;
  }

  /** Stops holding events, and appends those that were held, oldest first. */
  synchronized void release() {
    holding = false;
    while (appender != null && !events.isEmpty()) {
      appender.doAppend(events.removeFirst());
    }
  }
}
