package io.paceline.benchmarks.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A cgroup that enforces a memory limit, as a container does. Requires root. */
final class MemoryCgroup implements AutoCloseable {
  private static final String ROOT = "/sys/fs/cgroup";

  private final Path directory;

  MemoryCgroup(long limitBytes) throws IOException {
    Optional<Path> version1 =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .map(line -> line.split(":", 3))
            .filter(fields -> fields[1].equals("memory"))
            .map(fields -> Path.of(ROOT, "memory", fields[2]))
            .findFirst();
    // On cgroup v2, create the cgroup under the root, because a cgroup that contains processes
    // cannot set limits on its children.
    directory = Files.createTempDirectory(version1.orElse(Path.of(ROOT)), "paceline-");
    try {
      set(version1.isPresent() ? "memory.limit_in_bytes" : "memory.max", limitBytes);
      set(version1.isPresent() ? "memory.swappiness" : "memory.swap.max", 0);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Wraps a command so that it runs in this cgroup. */
  List<String> enclose(String... command) {
    String processes = directory.resolve("cgroup.procs").toString();
    Stream<String> enter = Stream.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", processes);
    return Stream.concat(enter, Stream.of(command)).toList();
  }

  /** Removes the cgroup. All of its processes must have exited. */
  @Override
  public void close() throws IOException {
    Files.delete(directory);
  }

  private void set(String file, long value) throws IOException {
    Files.writeString(directory.resolve(file), Long.toString(value));
  }
}
