package io.paceline.sidecar.log;

import com.google.gson.JsonObject;
import io.paceline.validation.DisplayText;
import java.time.Instant;
import java.util.Locale;
import org.slf4j.event.Level;

/**
 * One log event.
 *
 * @param at the time, to the millisecond
 * @param logger the simple class name
 * @param message the raw message, which may contain text from a peer
 * @param trace the exception's stack trace; empty if there is none
 */
public record LogLine(Instant at, Level level, String logger, String message, String trace) {

  /**
   * {@code 2026-01-31T12:00:00.000Z [INFO] Class message}, ended by a line feed. The lines of a
   * trace begin with a tab, so that the message of an exception cannot forge a line of the log.
   */
  public String text() {
    String line = at + " [" + level + "] " + logger + " " + DisplayText.line(message) + "\n";
    return trace.isEmpty()
        ? line
        : line + "\t" + DisplayText.lines(trace).strip().replace("\n", "\n\t") + "\n";
  }

  /** One object with the fields of Consul's own lines, ended by a line feed. */
  public String json() {
    JsonObject line = new JsonObject();
    line.addProperty("@level", level.name().toLowerCase(Locale.ROOT));
    line.addProperty("@message", message);
    line.addProperty("@module", logger);
    line.addProperty("@timestamp", at.toString());
    if (!trace.isEmpty()) {
      line.addProperty("stacktrace", trace);
    }
    return DisplayText.json(line.toString()) + "\n";
  }
}
