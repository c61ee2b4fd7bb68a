package io.paceline.faults.check;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Answered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of checking a history against the guarantees. It depends only on the history. */
public final class Verdict {
  private static final List<Guarantee> OF_ANSWERS =
      List.of(
          new NoFalseNegatives(),
          new NoDeadInstance(),
          new CrashIsHidden(),
          new ViewsConverge(),
          new AlwaysAnAnswer(),
          new NoWorseThanGossip());

  private static final List<Guarantee> OF_PROCESSES =
      List.of(new NoResourceLeaks(), new WorkSubsides(), new MembersSurvive());

  /**
   * The maximum gap between wrong answers about the same service for them to be grouped into one
   * timeline.
   */
  private static final long SERIES_GAP_MILLIS = 10_000;

  private final GroundTruth truth;
  private final Map<String, Findings> findings = new LinkedHashMap<>();

  private Verdict(List<Fact> history, Stream<Guarantee> guarantees) {
    truth = new GroundTruth(history);
    guarantees.forEach(guarantee -> findings.put(guarantee.name(), guarantee.check(truth)));
  }

  /** Checks a chronologically ordered history against all guarantees. */
  public static Verdict of(List<Fact> history) {
    return new Verdict(history, Stream.concat(OF_ANSWERS.stream(), OF_PROCESSES.stream()));
  }

  /** Checks only the guarantees about answers. */
  public static Verdict ofAnswers(List<Fact> history) {
    return new Verdict(history, OF_ANSWERS.stream());
  }

  /** Checks only that the members survive, leak no resources and return to idle. */
  public static Verdict ofProcesses(List<Fact> history) {
    return new Verdict(history, OF_PROCESSES.stream());
  }

  /** Returns whether every guarantee held and was checked often enough. */
  public boolean passed() {
    return failedGuarantees().isEmpty();
  }

  /** Returns the names of the guarantees that were violated or not checked often enough. */
  public List<String> failedGuarantees() {
    return findings.entrySet().stream()
        .filter(entry -> !entry.getValue().hold())
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns whether any guarantee was violated before the given time. This can be used while the
   * run is still in progress.
   */
  public boolean isViolatedBefore(long millis) {
    return findings.values().stream()
        .flatMap(found -> found.violations().stream())
        .anyMatch(violation -> violation.evidence().atMillis() < millis);
  }

  /** Returns one line per guarantee, and one for each gap in coverage. */
  public String summary() {
    StringBuilder text = new StringBuilder();
    findings.forEach(
        (name, found) -> {
          text.append(
              "%-34s %7s checked, %s violations\n"
                  .formatted(name, found.checked(), found.violations().size()));
          found.gaps().forEach(gap -> text.append("  CHECKED TOO LITTLE: " + gap + "\n"));
        });
    return text.toString();
  }

  /** Returns a heading and a timeline for each series of violations. */
  public List<String> timelines() {
    List<String> timelines = new ArrayList<>();
    findings.forEach(
        (name, found) -> {
          for (List<Violation> series : series(found.violations())) {
            Violation first = series.get(0);
            timelines.add(
                "VIOLATION of \"%s\" (%s times%s)\n  first at %s\n  %s\n%s"
                    .formatted(
                        name,
                        series.size(),
                        observers(series),
                        Timeline.line(first.evidence()).strip(),
                        first.expected(),
                        Timeline.of(series, truth)));
          }
        });
    return timelines;
  }

  private static String observers(List<Violation> series) {
    return series.stream()
        .map(Violation::evidence)
        .flatMap(fact -> fact instanceof Answered one ? Stream.of(one.observer()) : Stream.empty())
        .map(observer -> ", " + observer)
        .distinct()
        .sorted()
        .collect(Collectors.joining());
  }

  private static List<List<Violation>> series(List<Violation> violations) {
    List<List<Violation>> all = new ArrayList<>();
    Map<Object, List<Violation>> open = new HashMap<>();
    for (Violation violation : violations) {
      Fact evidence = violation.evidence();
      Object subject = evidence instanceof Answered answer ? answer.service() : evidence;
      List<Violation> series = open.get(subject);
      if (series == null
          || evidence.atMillis() - series.get(series.size() - 1).evidence().atMillis()
              > SERIES_GAP_MILLIS) {
        series = new ArrayList<>();
        open.put(subject, series);
        all.add(series);
      }
      series.add(violation);
    }
    return all;
  }
}
