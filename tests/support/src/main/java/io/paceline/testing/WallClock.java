package io.paceline.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The wall clock of one process. Linux has no namespace for the wall clock, so libfaketime adds an
 * offset that it reads from a file. The monotonic clock is unaffected, just as when NTP steps a
 * real clock.
 */
public record WallClock(Path file) {
  /**
   * Returns the environment variables that make a program use this clock, formatted as {@code env}
   * arguments.
   */
  public List<String> environment() throws IOException {
    if (!Files.exists(file)) {
      setOffset(0);
    }
    return List.of(
        "LD_PRELOAD=" + library(),
        "FAKETIME_TIMESTAMP_FILE=" + file,
        "FAKETIME_CACHE_DURATION=1",
        "FAKETIME_DONT_FAKE_MONOTONIC=1",
        // Disable this workaround because it makes every timed wait in the JVM return immediately.
        "FAKETIME_FORCE_MONOTONIC_FIX=0",
        "NO_FAKE_STAT=1");
  }

  public void setOffset(int seconds) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".draft");
    Files.writeString(draft, (seconds < 0 ? "" : "+") + seconds + "\n");
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static Path library() throws IOException {
    try (Stream<Path> architectures = Files.list(Path.of("/usr/lib"))) {
      return architectures
          .map(folder -> folder.resolve("faketime/libfaketimeMT.so.1"))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(
              () -> new IOException("libfaketime is missing: run .ci/install-peers faketime"));
    }
  }
}
