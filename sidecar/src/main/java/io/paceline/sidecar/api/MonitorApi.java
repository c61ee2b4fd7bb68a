package io.paceline.sidecar.api;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.paceline.catalog.Bytes;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.http.internal.routing.Router;
import io.paceline.sidecar.log.AgentLog;
import io.paceline.sidecar.log.LogFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves {@code /v1/agent/monitor}, which streams the agent's log at the requested level,
 * regardless of the configured level. If a client reads too slowly, lines are dropped and the
 * client is told how many. This prevents it from blocking the agent or exhausting its memory.
 */
public final class MonitorApi {
  public void addTo(Router.Builder routes) {
    routes.get("/v1/agent/monitor", Permission.OPERATE, this::monitor);
  }

  private CompletionStage<HttpReply> monitor(HttpCall call) {
    Level level = level(call.parameter("loglevel").orElse("info"));
    boolean json = call.has("logjson");
    StreamAppender appender = new StreamAppender(json ? LogFormat.JSON : LogFormat.TEXT);
    AgentLog.addAppender(appender, level);
    String type = json ? "application/x-ndjson" : "text/plain; charset=utf-8";
    return CompletableFuture.completedStage(HttpReply.streaming(type, appender.stream));
  }

  private static Level level(String name) {
    String known = name.isEmpty() ? "info" : name.equalsIgnoreCase("err") ? "error" : name;
    return AgentLog.level(known) // same error response as Consul
        .orElseThrow(() -> new HttpProblem(400, "Unknown log level: " + name));
  }

  /** Streams log lines to one client until it disconnects. */
  private static final class StreamAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final HttpStream stream = new HttpStream(_ -> AgentLog.removeAppender(this));
    private final AtomicInteger dropped = new AtomicInteger();
    private final LogFormat format;

    StreamAppender(LogFormat format) {
      this.format = format;
    }

    @Override
    protected void append(ILoggingEvent event) {
      int before = dropped.getAndSet(0);
      if (before > 0 && !offer(warning(before, event))) {
        dropped.addAndGet(before + 1);
      } else if (!offer(event)) {
        dropped.incrementAndGet();
      }
    }

    private boolean offer(ILoggingEvent event) {
      return stream.offer(Bytes.utf8(format.line(event)));
    }

    private static ILoggingEvent warning(int lines, ILoggingEvent next) {
      LoggingEvent warning = new LoggingEvent();
      warning.setTimeStamp(next.getTimeStamp());
      warning.setLevel(Level.WARN);
      warning.setLoggerName("Monitor");
      warning.setMessage(lines + " lines were dropped: the client reads too slowly");
      return warning;
    }
  }
}
