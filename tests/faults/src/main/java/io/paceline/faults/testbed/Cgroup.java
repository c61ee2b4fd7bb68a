package io.paceline.faults.testbed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A temporary cgroup that limits running processes, as a container runtime does. Closing it returns
 * them to their former cgroups. Supports cgroup v1 and v2. Not thread-safe.
 */
final class Cgroup implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final boolean IS_V2 = Files.exists(ROOT.resolve("cgroup.controllers"));

  /** The kernel's default period for CPU quotas. */
  private static final int PERIOD_MICROS = 100_000;

  private final String controller;
  private final Path hierarchy;
  private final Path folder;
  private final Map<Long, Path> origins = new LinkedHashMap<>(); // keyed by process ID

  private Cgroup(String controller, String file, int limit) throws IOException {
    this.controller = controller;
    this.hierarchy = IS_V2 ? ROOT : ROOT.resolve(controller);
    this.folder = Files.createTempDirectory(hierarchy, "paceline-");
    folder.toFile().deleteOnExit(); // in case the run is interrupted
    Files.writeString(folder.resolve(file), Integer.toString(limit));
  }

  /** Creates a cgroup whose processes share the given percentage of one core. */
  static Cgroup withCpuQuota(int percent) throws IOException {
    return new Cgroup("cpu", IS_V2 ? "cpu.max" : "cpu.cfs_quota_us", PERIOD_MICROS / 100 * percent);
  }

  /** Creates a cgroup whose processes keep their threads, but cannot start another. */
  static Cgroup withoutNewThreads() throws IOException {
    return new Cgroup("pids", "pids.max", 0);
  }

  void add(long pid) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/cgroup"))) {
      String[] fields = line.split(":", 3); // hierarchy ID, controllers and path
      if (IS_V2 ? fields[1].isEmpty() : ("," + fields[1] + ",").contains("," + controller + ",")) {
        origins.put(pid, Path.of(hierarchy + fields[2]));
      }
    }
    move(pid, folder);
  }

  /** Returns how many threads could not be started. */
  long refusedThreads() throws IOException {
    return Long.parseLong(Files.readAllLines(folder.resolve("pids.events")).get(0).split(" ")[1]);
  }

  private static void move(long pid, Path cgroup) throws IOException {
    Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(pid));
  }

  @Override
  public void close() throws IOException {
    for (Map.Entry<Long, Path> origin : origins.entrySet()) {
      move(origin.getKey(), origin.getValue());
    }
    Files.delete(folder);
  }
}
