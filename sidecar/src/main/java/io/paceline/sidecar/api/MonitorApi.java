package io.paceline.sidecar.api;

import io.paceline.catalog.Bytes;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.HttpStream;
import io.paceline.http.routing.Router;
import io.paceline.sidecar.log.LogLine;
import io.paceline.sidecar.log.LogSubscribers;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.event.Level;

/**
 * {@code /v1/agent/monitor}: streams the agent's log at the requested level, independent of the
 * configured one. Lines for a slow client are dropped and their count is reported, so a client
 * cannot block the agent or exhaust its memory.
 */
public final class MonitorApi {
  public void addTo(Router.Builder routes) {
    routes.get("/v1/agent/monitor", this::monitor);
  }

  private CompletionStage<HttpReply> monitor(HttpCall call) {
    Level level = level(call.parameter("loglevel").orElse("info"));
    Function<LogLine, String> text = call.has("logjson") ? LogLine::json : LogLine::text;
    Function<LogLine, Bytes> form = text.andThen(Bytes::utf8);
    CompletableFuture<Runnable> stop = new CompletableFuture<>();
    HttpStream stream = new HttpStream(closed -> stop.thenAccept(Runnable::run));
    AtomicInteger lost = new AtomicInteger();
    stop.complete(LogSubscribers.add(level, line -> publish(stream, form, lost, line)));
    String type = call.has("logjson") ? "application/x-ndjson" : "text/plain; charset=utf-8";
    return CompletableFuture.completedStage(HttpReply.following(type, stream));
  }

  private static void publish(
      HttpStream stream, Function<LogLine, Bytes> form, AtomicInteger lost, LogLine line) {
    int before = lost.getAndSet(0);
    if (before > 0 && !stream.offer(form.apply(missing(line, before)))) {
      lost.addAndGet(before + 1);
    } else if (!stream.offer(form.apply(line))) {
      lost.incrementAndGet();
    }
  }

  private static LogLine missing(LogLine next, int lines) {
    String message = lines + " lines were dropped: the client reads too slowly";
    return new LogLine(next.at(), Level.WARN, "Monitor", message, "");
  }

  private static Level level(String name) {
    String wanted = name.isEmpty() ? "INFO" : name.toUpperCase(Locale.ROOT);
    for (Level level : Level.values()) {
      if (level.name().equals(wanted) || (wanted.equals("ERR") && level == Level.ERROR)) {
        return level;
      }
    }
    throw new HttpProblem(400, "Unknown log level: " + name); // Consul's status and message
  }
}
