package io.paceline.sidecar.log;

import com.google.gson.JsonObject;
import io.paceline.service.DisplayText;
import java.time.Instant;
import java.util.Locale;
import org.slf4j.event.Level;

/**
 * One thing that was logged.
 *
 * @param at to the millisecond
 * @param logger the short name of its class
 * @param message as it was said; a peer may have chosen parts of it
 * @param trace of the failure that came with it; empty without one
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
