package io.paceline.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Runs {@code web-application.py} on each host, and verifies each lookup that it has made. */
final class LookupLoad {
  private static final String LOG = "/var/log/lookups";

  /** An application looks two services up in three ways. */
  private static final int KINDS = 6;

  /**
   * One line of an application's log.
   *
   * @param way {@code resolver}, or {@code dns} or {@code https} for the host's own agent
   */
  record Line(String host, String way, String service, String result) {
    boolean hasExactly(String addresses) {
      return result.replace(" stale", "").equals(addresses);
    }

    /**
     * Returns whether a restart of this host's agent explains the result. That agent may not
     * answer, or mark a part of the instances as stale. The resolver hides the mark, but must not
     * fail.
     */
    boolean isExplainedByRestartOf(InitSystem other) {
      return host.equals(other.name())
          && result.matches(way.equals("resolver") ? "[0-9.,]+" : "unavailable: .*|[0-9.,]+ stale");
    }
  }

  private final List<InitSystem> hosts;
  private final String allAddresses;
  private final Map<String, Integer> linesRead = new HashMap<>();

  /**
   * Starts the applications, and waits until they have found each other.
   *
   * @param allAddresses the result of a lookup that finds every instance
   */
  LookupLoad(List<InitSystem> hosts, String allAddresses) throws IOException {
    this.hosts = hosts;
    this.allAddresses = allAddresses;
    for (InitSystem host : hosts) {
      host.copy(Path.of("src/test/resources/web-application.py"), "/srv/web-application.py");
      host.startUnit(
          "web",
          """
          [Unit]
          After=paceline.service forwarder.service
          [Service]
          Type=exec
          WorkingDirectory=/srv
          ExecStart=/usr/bin/python3 web-application.py
          StandardOutput=append:%s
          StandardError=journal
          """
              .formatted(LOG));
    }
    readUntilComplete();
  }

  /** Verifies that each lookup since the previous step has found all instances. */
  void verify(String step) {
    verify(step, line -> false);
  }

  /**
   * Verifies the lookups since the previous step, except those that are allowed to fail in this
   * step.
   */
  void verify(String step, Predicate<Line> excused) {
    List<Line> lines = readUntilComplete();
    List<Line> incomplete = lines.stream().filter(line -> !isComplete(line)).toList();
    System.out.printf(
        "%s %s: %d lookups, incomplete: %s%n",
        Instant.now(),
        step,
        lines.size(),
        incomplete.stream().collect(Collectors.groupingBy(Line::way, Collectors.counting())));
    assertThat(incomplete.stream().filter(excused.negate()).distinct()).as(step).isEmpty();
  }

  /** Keeps reading until each kind of lookup has returned a complete result on each host. */
  private List<Line> readUntilComplete() {
    List<Line> lines = readNewLines();
    Map<List<String>, Line> latest = new HashMap<>();
    await()
        .untilAsserted(
            () -> {
              for (Line line : readNewLines()) {
                lines.add(line);
                latest.put(List.of(line.host(), line.way(), line.service()), line);
              }
              assertThat(latest.values()).hasSize(KINDS * hosts.size()).allMatch(this::isComplete);
            });
    return lines;
  }

  private boolean isComplete(Line line) {
    return line.hasExactly(allAddresses);
  }

  private List<Line> readNewLines() {
    List<Line> lines = new ArrayList<>();
    for (InitSystem host : hosts) {
      String text = host.sh("tail -n +" + (linesRead.getOrDefault(host.name(), 0) + 1) + " " + LOG);
      for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
        String[] words = line.split(" ", 3);
        lines.add(new Line(host.name(), words[0], words[1], words[2]));
        linesRead.merge(host.name(), 1, Integer::sum);
      }
    }
    return lines;
  }
}
