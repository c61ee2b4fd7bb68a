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

/** Runs {@code web-application.py} on each host and verifies every lookup it makes. */
final class LookupLoad {
  private static final String LOG = "/var/log/lookups";

  /**
   * The number of distinct lookups each application makes: two services times three lookup methods.
   */
  private static final int KINDS = 6;

  /**
   * One line of an application's log.
   *
   * @param way the lookup method: {@code resolver}, or {@code dns} or {@code https} for a direct
   *     query to the local agent
   */
  record Line(String host, String way, String service, String result) {
    boolean hasExactly(String addresses) {
      return result.replace(" stale", "").equals(addresses);
    }

    /**
     * Returns whether this result is acceptable while the given host's agent restarts. A direct
     * query to that agent may go unanswered or return a partial result marked as stale. A lookup
     * through the resolver doesn't show the stale marker, but it must not fail.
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
   * Starts the applications and waits until they have discovered each other.
   *
   * @param allAddresses the expected result when a lookup finds every instance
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

  /** Verifies that every lookup since the previous step returned all instances. */
  void verify(String step) {
    verify(step, line -> false);
  }

  /** Verifies the lookups made since the previous step, ignoring any that match {@code excused}. */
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
