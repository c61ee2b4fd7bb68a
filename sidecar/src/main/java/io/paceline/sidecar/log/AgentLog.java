package io.paceline.sidecar.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.filter.ThresholdFilter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.status.NopStatusListener;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback to write one line per event to standard error, and manages additional
 * appenders with their own log levels. Logback discovers this class through the service loader,
 * which avoids loading an XML parser. Thread-safe.
 */
public final class AgentLog extends ContextAwareBase implements Configurator {
  private static final String OURS = "io.paceline";

  /**
   * The output buffer size. It holds about 2,500 lines, which exceeds the per-logger burst limit.
   */
  private static final int BUFFER_BYTES = 256 << 10;

  private static final long FLUSH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  // This state is static, because the process has only one log.
  private static final Map<Appender<ILoggingEvent>, Level> appenders = new HashMap<>();
  private static final EarlyEvents early = new EarlyEvents();
  private static volatile LogFormat stderrFormat = LogFormat.TEXT;
  private static volatile Level stderrLevel = Level.INFO;
  private static volatile @Nullable BackgroundOutput background;

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    // Suppress Logback's status messages, because standard output is reserved for command results.
    context.getStatusManager().add(new NopStatusListener());

    // Third-party libraries use fixed levels rather than the configured one, because their debug
    // output can be triggered remotely or reveal secrets. For example, dnsjava logs the data that
    // it signs.
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.WARN);
    context.getLogger(OURS).setLevel(stderrLevel);

    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(new StderrLayout());
    ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
    stderr.setContext(context);
    stderr.setTarget("System.err");
    stderr.setEncoder(encoder);
    early.addTo(stderr);
    stderr.addFilter(new StderrFilter());
    stderr.addFilter(
        new LogFloodFilter(
            System::nanoTime, (logger, lines) -> reportDropped(encoder, context, logger, lines)));
    stderr.start();
    root.addAppender(stderr);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Reports how many lines were dropped. The report goes directly to standard error, because the
   * appender ignores events that are logged while it is handling another event.
   */
  private static void reportDropped(
      Encoder<ILoggingEvent> encoder, LoggerContext context, String logger, long lines) {
    String text = "too many log lines from this source; dropped " + lines + " so far";
    System.err.writeBytes(
        encoder.encode(
            new LoggingEvent(
                Logger.FQCN, context.getLogger(logger), Level.WARN, text, null, null)));
  }

  /**
   * Replaces standard error with a stream that drops lines instead of waiting for a stalled reader.
   * Events are held back until {@link #setStderr} gives their format. The process must then call
   * {@link #flush} before it exits.
   */
  public static void writeInBackground() {
    early.hold();
    BackgroundOutput output =
        BackgroundOutput.start(
            new FileOutputStream(FileDescriptor.err),
            BUFFER_BYTES,
            lines ->
                LoggerFactory.getLogger(AgentLog.class)
                    .warn(
                        "dropped {} log lines, because the reader of the log was stalled", lines));
    background = output;
    System.setErr(new PrintStream(output, false, StandardCharsets.UTF_8));
  }

  /** Waits up to two seconds for all buffered lines to be written. Does not allocate memory. */
  public static void flush() {
    early.release();
    BackgroundOutput output = background;
    try {
      if (output != null) {
        output.awaitWritten(FLUSH_TIMEOUT_NANOS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the number of lines dropped because the process reading the log had stalled. */
  public static long droppedLines() {
    BackgroundOutput output = background;
    return output == null ? 0 : output.dropped();
  }

  /**
   * Returns whether the log is consumed as JSON or by the systemd journal, in which case all output
   * must use the log format.
   */
  public static boolean isStructured() {
    return isJson() || Journal.isStderr();
  }

  public static boolean isJson() {
    return stderrFormat == LogFormat.JSON;
  }

  /** Parses a level name, ignoring case. */
  public static Optional<Level> level(String name) {
    return Stream.of(Level.TRACE, Level.DEBUG, Level.INFO, Level.WARN, Level.ERROR)
        .filter(level -> level.toString().equalsIgnoreCase(name))
        .findFirst();
  }

  /** Sets the level and format of Paceline's own log events on standard error. */
  public static synchronized void setStderr(Level level, LogFormat format) {
    stderrLevel = level;
    stderrFormat = format;
    enableLowestLevel();
    early.release();
  }

  /**
   * Adds an appender, which is called on the logging thread and must not block.
   *
   * @param level the lowest level that the appender receives, regardless of the level set for
   *     standard error
   */
  public static synchronized void addAppender(Appender<ILoggingEvent> appender, Level level) {
    ThresholdFilter threshold = new ThresholdFilter();
    threshold.setLevel(level.toString());
    threshold.start();
    appender.addFilter(threshold);
    appender.start();
    logger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    appenders.put(appender, level);
    enableLowestLevel();
  }

  /** Removes an appender that was added with {@link #addAppender}. */
  public static synchronized void removeAppender(Appender<ILoggingEvent> appender) {
    logger(Logger.ROOT_LOGGER_NAME).detachAppender(appender);
    appenders.remove(appender);
    enableLowestLevel();
  }

  private static void enableLowestLevel() {
    Level lowest = stderrLevel;
    for (Level wanted : appenders.values()) {
      lowest = wanted.isGreaterOrEqual(lowest) ? lowest : wanted;
    }
    logger(OURS).setLevel(lowest);
  }

  private static Logger logger(String name) {
    return (Logger) LoggerFactory.getLogger(name);
  }

  private static final class StderrLayout extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
      return Journal.withPriority(event.getLevel(), stderrFormat.line(event));
    }
  }

  /**
   * Drops events below the level configured for standard error. Such events are generated when
   * another appender requests more verbose logging.
   */
  private static final class StderrFilter extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      boolean ours = event.getLoggerName().startsWith(OURS);
      return ours && !event.getLevel().isGreaterOrEqual(stderrLevel)
          ? FilterReply.DENY
          : FilterReply.NEUTRAL;
    }
  }
}
