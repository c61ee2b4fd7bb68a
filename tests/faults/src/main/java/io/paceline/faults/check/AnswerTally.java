package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Observer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Accumulates the results for a guarantee that is checked one answer at a time. */
final class AnswerTally {
  /** The minimum number of checked answers per client. A two-minute run checks at least 100. */
  static final int MIN_CHECKED_ANSWERS = 10;

  private final GroundTruth truth;
  private final Map<Observer, Long> checked = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();

  AnswerTally(GroundTruth truth) {
    this.truth = truth;
  }

  /** Returns the answers to check. */
  Stream<Answered> answers() {
    long settledMillis = truth.startOf(Phase.Kind.SETTLED);
    return truth.facts(Answered.class).filter(answer -> answer.atMillis() >= settledMillis);
  }

  /** Counts an answer to which the guarantee applied. */
  void count(Answered answer) {
    checked.merge(answer.observer(), 1L, Long::sum);
  }

  void reject(Answered answer, String expected, Instance... concerned) {
    violations.add(new Violation(answer, expected, List.of(concerned)));
  }

  Findings findings() {
    List<String> gaps =
        truth
            .facts(Watching.class)
            .map(Watching::observer)
            .filter(observer -> observer.isMember() && checked(observer) < MIN_CHECKED_ANSWERS)
            .map(observer -> "it applied to only " + checked(observer) + " answers of " + observer)
            .toList();
    return new Findings(checked.values().stream().reduce(0L, Long::sum), violations, gaps);
  }

  private long checked(Observer observer) {
    return checked.getOrDefault(observer, 0L);
  }
}
