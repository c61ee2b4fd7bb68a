package io.paceline.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.common.internal.files.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in the data directory that tells a restarted agent whether to trust the stored instances.
 * It holds the kernel's boot ID and, after a graceful shutdown, the shutdown time in epoch
 * milliseconds.
 */
final class RunRecord {
  private static final Logger log = LoggerFactory.getLogger(RunRecord.class);

  /**
   * The maximum downtime for a restart to count as a handover. It is long enough to pull a new
   * agent image.
   */
  private static final Duration HANDOVER_MAX = Duration.ofMinutes(1);

  /** How the previous run ended. */
  enum Previous {
    /** The agent was watching pods until a recent graceful shutdown, as in a rolling update. */
    HANDED_OVER,
    /**
     * The agent crashed, lost contact with the API server or was stopped too long ago. Its pods may
     * still be running.
     */
    INTERRUPTED,
    /** No agent has run since the machine booted, so all stored addresses are invalid. */
    NONE
  }

  private final Optional<AtomicFile> file;
  private final String bootId;

  RunRecord(Optional<Path> dataDirectory, String bootId) {
    this.file = dataDirectory.map(data -> new AtomicFile(data.resolve("kubernetes-run")));
    this.bootId = bootId;
  }

  /** Returns the Linux boot ID, which a container shares with its node. */
  static String bootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "unknown";
    }
  }

  Previous previous(Instant now) {
    try {
      String[] words =
          (file.isEmpty() ? "" : new String(file.get().read(256), UTF_8)).split(" ", -1);
      if (!words[0].equals(bootId)) {
        return Previous.NONE;
      }
      boolean recent =
          words.length == 2
              && Math.abs(now.toEpochMilli() - Long.parseLong(words[1])) <= HANDOVER_MAX.toMillis();
      return recent ? Previous.HANDED_OVER : Previous.INTERRUPTED;
    } catch (IOException | NumberFormatException e) {
      log.warn("could not read how the previous run ended; assuming a reboot: {}", e.toString());
      return Previous.NONE;
    }
  }

  void running() {
    write(bootId);
  }

  void handOver(Instant now) {
    write(bootId + " " + now.toEpochMilli());
  }

  private void write(String text) {
    try {
      if (file.isPresent()) {
        file.get().write(text.getBytes(UTF_8));
      }
    } catch (IOException e) {
      log.warn("could not record this run; the next start may be slower: {}", e.toString());
    }
  }
}
