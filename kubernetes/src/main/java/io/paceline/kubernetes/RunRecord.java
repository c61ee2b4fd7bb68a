package io.paceline.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.common.files.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in the data directory that tells the next run how far to trust the stored instances. It
 * has the kernel's boot id, and after a normal stop also the time in milliseconds since 1970.
 */
final class RunRecord {
  private static final Logger log = LoggerFactory.getLogger(RunRecord.class);

  /** Enough to replace the agent's pod, even if its image must be pulled. */
  private static final Duration HANDOVER_MAX = Duration.ofMinutes(1);

  /** How the previous run ended. */
  enum Previous {
    /** It followed the pods until it was stopped a moment ago, as in a rolling update. */
    HANDED_OVER,
    /** It crashed, was out of contact, or ended long ago. Its pods may still run. */
    INTERRUPTED,
    /** There was none since the machine has booted, so all stored addresses are void. */
    NONE
  }

  private final Optional<AtomicFile> file;
  private final String bootId;

  RunRecord(Optional<Path> dataDirectory, String bootId) {
    this.file = dataDirectory.map(data -> new AtomicFile(data.resolve("kubernetes-run")));
    this.bootId = bootId;
  }

  /** Linux's id of this boot, which a container shares with its node. */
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
