package io.paceline.sidecar.api;

import io.paceline.concurrent.SharedThreads;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * {@code /debug/}: JVM diagnostics for images without the JDK's tools. Disabled by default, because
 * a histogram pauses the process and a recording exposes its environment. Thread-safe.
 */
public final class DiagnosticsApi {
  private static final int RECORDING_SECONDS_MAX = 300;

  private final AtomicBoolean recording = new AtomicBoolean();

  public void addTo(Router.Builder routes) {
    routes
        .get("/debug/threads", call -> command("threadPrint"))
        .get("/debug/heap", call -> command("gcClassHistogram"))
        .get("/debug/jfr", this::record);
  }

  /** What {@code jcmd} would print. */
  private static CompletionStage<HttpReply> command(String operation) {
    return CompletableFuture.supplyAsync(
        () -> HttpReply.text(200, printed(operation)), SharedThreads.EXECUTOR);
  }

  private static String printed(String operation) {
    try {
      ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
      Object[] arguments = {new String[0]};
      String[] types = {String[].class.getName()};
      return String.valueOf(
          ManagementFactory.getPlatformMBeanServer().invoke(commands, operation, arguments, types));
    } catch (JMException e) {
      throw new HttpProblem(501, "this Java runtime lacks the module jdk.management");
    }
  }

  /** Runs Flight Recorder for {@code ?seconds=}, 10 by default. */
  private CompletionStage<HttpReply> record(HttpCall call) {
    String text = call.parameter("seconds").orElse("10");
    int seconds = text.matches("\\d{1,3}") ? Integer.parseInt(text) : 0;
    if (seconds < 1 || seconds > RECORDING_SECONDS_MAX) {
      throw new HttpProblem(400, "?seconds must be 1 to " + RECORDING_SECONDS_MAX);
    }
    if (!recording.compareAndSet(false, true)) {
      throw new HttpProblem(409, "another recording is in progress");
    }
    return CompletableFuture.supplyAsync(() -> FlightRecording.start(), SharedThreads.EXECUTOR)
        .thenCompose(started -> started.after(seconds))
        .handle(
            (reply, failure) -> {
              recording.set(false);
              if (failure != null && failure.getCause() instanceof NoClassDefFoundError) {
                throw new HttpProblem(501, "this Java runtime lacks the module jdk.jfr");
              }
              return reply;
            });
  }
}
