package io.paceline.sidecar.api;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;

/**
 * Serves JVM diagnostics under {@code /debug/}, for container images that lack the JDK tools. The
 * endpoints are disabled by default, because taking a heap histogram pauses the process.
 * Thread-safe.
 */
public final class DiagnosticsApi {
  private static final int MAX_RECORDING_SECONDS = 300;

  private final AtomicBoolean recording = new AtomicBoolean();

  public void addTo(Router.Builder routes) {
    routes
        .get("/debug/threads", Permission.OPERATE, _ -> command("threadPrint"))
        .get("/debug/heap", Permission.OPERATE, _ -> command("gcClassHistogram"))
        .get("/debug/jfr", Permission.OPERATE, this::record);
  }

  /** Runs a diagnostic command, and returns the same output as {@code jcmd}. */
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
    } catch (JMException _) {
      throw new HttpProblem(501, "this Java runtime lacks the module jdk.management");
    }
  }

  /** Runs Flight Recorder for the time given in {@code ?seconds=}, or for 10 seconds by default. */
  private CompletionStage<HttpReply> record(HttpCall call) {
    String text = call.parameter("seconds").orElse("10");
    int seconds = text.matches("\\d{1,3}") ? Integer.parseInt(text) : 0;
    if (seconds < 1 || seconds > MAX_RECORDING_SECONDS) {
      throw new HttpProblem(400, "?seconds must be 1 to " + MAX_RECORDING_SECONDS);
    }
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    if (!Files.isWritable(temporary)) {
      throw new HttpProblem(
          501, "a recording needs to write to " + temporary + "; mount a volume or a tmpfs there");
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
              if (failure != null) {
                throw new CompletionException(Futures.unwrap(failure));
              }
              return reply;
            });
  }

  /**
   * An in-progress Flight Recorder recording. This class isolates the dependency on the jdk.jfr
   * module.
   */
  private static final class FlightRecording {
    // The size is capped because the response is built in memory.
    private static final long MAX_BYTES = 8 << 20;

    /**
     * Events that are excluded because they could leak secrets, such as a Consul token in the
     * environment, or a password on a command line or in the message of an exception.
     */
    private static final List<String> EVENTS_WITH_SECRETS =
        List.of(
            "jdk.InitialEnvironmentVariable",
            "jdk.InitialSystemProperty",
            "jdk.JVMInformation",
            "jdk.JavaAgent",
            "jdk.JavaExceptionThrow",
            "jdk.NativeAgent",
            "jdk.ProcessStart",
            "jdk.StringFlag",
            "jdk.SystemProcess");

    private final Recording recording;

    private FlightRecording(Recording recording) {
      this.recording = recording;
    }

    static FlightRecording start() {
      try {
        Recording recording = new Recording(Configuration.getConfiguration("profile"));
        EVENTS_WITH_SECRETS.forEach(recording::disable);
        recording.setMaxSize(MAX_BYTES);
        recording.start();
        return new FlightRecording(recording);
      } catch (IOException | ParseException e) {
        throw new IllegalStateException("could not read the JDK's recording settings", e);
      }
    }

    /**
     * Stops recording after the given time, and responds with a file that JDK Mission Control can
     * open.
     */
    CompletionStage<HttpReply> after(int seconds) {
      return CompletableFuture.supplyAsync(
          this::end,
          CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, SharedThreads.EXECUTOR));
    }

    private HttpReply end() {
      try (recording) {
        Path file = Files.createTempFile("paceline", ".jfr"); // readable by the owner only
        try {
          recording.dump(file);
          Map<String, String> type = Map.of("Content-Type", "application/octet-stream");
          return HttpReply.of(200, type, Bytes.wrap(Files.readAllBytes(file)));
        } finally {
          Files.delete(file);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
