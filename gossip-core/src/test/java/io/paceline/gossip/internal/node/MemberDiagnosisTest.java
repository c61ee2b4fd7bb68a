package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.swim.SuspicionEvent;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberDiagnosisTest {
  /** Each event is written as kind/reporting member/detail. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SUSPECTED/a/, CONFIRMED/b/, DECLARED_DEAD/a/, PROBE_FAILED//nacks 0 of 1 | c failed: 2 members could not reach it
          PROBE_FAILED//nacks 0 of 0, SUSPECTED/a/, DECLARED_DEAD/a/    | c failed: a could not reach it
          PROBE_FAILED//nacks 0 of 3, SUSPECTED/a/, DECLARED_DEAD/a/    | c failed: a could not reach it, nor the members that it asked for help, so either they have all stopped, or the network of a is down
          DECLARED_DEAD//                                               | c failed: a has no record of the reason
          PROBE_FAILED//nacks 0 of 3, SUSPECTED/a/, CONFIRMED//, DECLARED_DEAD/a/ | c failed: several members could not reach it
          SUSPECTED/a/, CRASHED/b/, CONFIRMED/b/                        | c has crashed: its process has ended
          CRASHED/b/, DECLARED_DEAD/a/                                  | c failed: its process has ended
          CRASHED/b/, REJOINED/c/, SUSPECTED/a/, DECLARED_DEAD/a/           | c failed: a could not reach it
          SUSPECTED/a/, DECLARED_DEAD/a/, REJOINED/c/                       | c was declared dead, but is back
          SUSPECTED/a/, REFUTED/c/                                      | c was suspected, but is alive: it responded late, because of load or packet loss, or it was restarted
          SUSPECTED/a/, REFUTED/c/, SUSPECTED/b/                        | c is suspected
          DECLARED_DEAD/a/, LEFT/c/                                     | c left
          LEFT/c/, REJOINED/c/                                              | c has rejoined after leaving
          SUSPECTED/c/left, REFUTED/c/                                  | c has rejoined after leaving
          """)
  void the_last_episode_of_a_history_decides_the_conclusion(String events, String conclusion) {
    List<SuspicionEvent> history =
        Stream.of(events.split(", ", -1))
            .map(event -> event.split("/", -1))
            .map(
                part ->
                    SuspicionEvent.of(
                        Instant.EPOCH, SuspicionEvent.Kind.valueOf(part[0]), 1, part[1], part[2]))
            .toList();
    assertThat(MemberDiagnosis.conclusion("a", "c", history)).startsWith(conclusion);
  }
}
