package io.paceline.sidecar.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import com.google.gson.JsonObject;
import io.paceline.common.internal.validation.DisplayText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/**
 * The log line formats. Control characters are replaced, because messages may contain text from
 * peers. Logback's patterns are not used because they do not sanitize messages, and because their
 * date formatting loads the JDK's locale support, which would take a sixth of the time from process
 * start to the first response.
 */
public enum LogFormat {
  /**
   * Plain text, such as {@code 2026-01-31T12:00:00.000Z [INFO] Class message}. Stack trace lines
   * begin with a tab, so that an exception message cannot forge a log line.
   */
  TEXT,
  /** One JSON object per line, with the same fields as Consul's log. */
  JSON;

  /**
   * Formats timestamps. Unlike {@link Instant#toString}, this formatter prints the milliseconds
   * even if they are zero.
   */
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  /** Formats an event, including the trailing newline. */
  public String line(ILoggingEvent event) {
    return this == TEXT ? text(event) : json(event);
  }

  private static String text(ILoggingEvent event) {
    String head = time(event) + " [" + event.getLevel() + "] " + module(event);
    String line = head + " " + DisplayText.line(message(event)) + "\n";
    String trace = trace(event);
    return trace.isEmpty()
        ? line
        : line + "\t" + DisplayText.lines(trace).strip().replace("\n", "\n\t") + "\n";
  }

  private static String json(ILoggingEvent event) {
    JsonObject line = new JsonObject();
    line.addProperty("@level", event.getLevel().toString().toLowerCase(Locale.ROOT));
    line.addProperty("@message", message(event));
    line.addProperty("@module", module(event));
    line.addProperty("@timestamp", time(event));
    String trace = trace(event);
    if (!trace.isEmpty()) {
      line.addProperty("stacktrace", trace);
    }
    return DisplayText.json(line.toString()) + "\n";
  }

  private static String time(ILoggingEvent event) {
    return TIME.format(Instant.ofEpochMilli(event.getTimeStamp()));
  }

  /** Returns the last part of the logger name, which is enough to find the class. */
  private static String module(ILoggingEvent event) {
    String name = event.getLoggerName();
    return name.substring(name.lastIndexOf('.') + 1);
  }

  private static String message(ILoggingEvent event) {
    return String.valueOf(event.getFormattedMessage());
  }

  private static String trace(ILoggingEvent event) {
    if (!(event.getThrowableProxy() instanceof ThrowableProxy failure)) {
      return "";
    }
    StringWriter text = new StringWriter();
    failure.getThrowable().printStackTrace(new PrintWriter(text));
    return text.toString().replace(System.lineSeparator(), "\n");
  }
}
