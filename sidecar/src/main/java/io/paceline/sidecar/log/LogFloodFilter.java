package io.paceline.sidecar.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.paceline.common.internal.ratelimit.TokenBucket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Rate-limits each logger, so that a remote party cannot fill a disk by repeating a logged event,
 * such as a join, a registration or a key change. Debug output and the audit log of authorized
 * changes are not limited. Thread-safe.
 */
final class LogFloodFilter extends Filter<ILoggingEvent> {
  /**
   * The number of lines that a logger may write in a burst, which is enough to log the joins in a
   * large cluster.
   */
  static final int BURST = 2_000;

  private static final int PER_SECOND = 5;

  private static final class Source {
    final TokenBucket lines = new TokenBucket(PER_SECOND, BURST);
    final TokenBucket reports = TokenBucket.onePer(Duration.ofSeconds(10));
    long dropped;
  }

  private final LongSupplier nanoTime;
  private final ObjLongConsumer<String> report;
  private final Map<String, Source> byLogger = new HashMap<>(); // guarded by this

  /**
   * Creates the filter.
   *
   * @param report called with a logger's name and its total number of dropped lines
   */
  LogFloodFilter(LongSupplier nanoTime, ObjLongConsumer<String> report) {
    this.nanoTime = nanoTime;
    this.report = report;
  }

  @Override
  public synchronized FilterReply decide(ILoggingEvent event) {
    String logger = event.getLoggerName();
    if (!event.getLevel().isGreaterOrEqual(Level.INFO) || logger.endsWith("AuditLog")) {
      return FilterReply.NEUTRAL;
    }
    long nowNanos = nanoTime.getAsLong();
    Source source = byLogger.computeIfAbsent(logger, _ -> new Source());
    if (source.lines.tryTake(nowNanos)) {
      return FilterReply.NEUTRAL;
    }
    source.dropped++;
    if (source.reports.tryTake(nowNanos)) {
      report.accept(logger, source.dropped);
    }
    return FilterReply.DENY;
  }
}
