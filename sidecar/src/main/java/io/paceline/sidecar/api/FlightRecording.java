package io.paceline.sidecar.api;

import io.paceline.catalog.Bytes;
import io.paceline.concurrent.SharedThreads;
import io.paceline.http.routing.HttpReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;

/** A running Flight Recorder recording. Only this class needs the module jdk.jfr. */
final class FlightRecording {
  private static final long BYTES_MAX = 8 << 20; // the response is built in memory

  private final Recording recording;

  private FlightRecording(Recording recording) {
    this.recording = recording;
  }

  static FlightRecording start() {
    try {
      Recording recording = new Recording(Configuration.getConfiguration("profile"));
      recording.setMaxSize(BYTES_MAX);
      recording.start();
      return new FlightRecording(recording);
    } catch (IOException | ParseException e) {
      throw new IllegalStateException("could not read the JDK's recording settings", e);
    }
  }

  /** The recording after that duration, as a file for JDK Mission Control. */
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
        return new HttpReply(200, type, Bytes.wrap(Files.readAllBytes(file)));
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
