package io.paceline.consul.internal.reap;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HealthStatus;
import io.paceline.consul.internal.reap.ReapStrategy.Action;
import io.paceline.consul.internal.reap.ReapStrategy.NodeFacts;
import io.paceline.consul.internal.reap.ReapStrategy.Report;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReapStrategyTest {
  @ParameterizedTest
  @CsvSource({
    "FAILED, PASSING,  '',                  WARN",
    "LEFT,   PASSING,  due,                 WARN",
    "FAILED, PASSING,  waited,              WARN",
    "FAILED, WARNING,  '',                  WARN",
    "FAILED, PASSING,  recovering,          WARN",
    "FAILED, WARNING,  waited,              MARK_CRITICAL",
    "NONE,   PASSING,  '',                  MARK_CRITICAL",
    "FAILED, WARNING,  waited new,          AWAIT_TURN",
    "FAILED, WARNING,  waited running,      POSTPONE",
    "FAILED, WARNING,  waited recovering,   AWAIT_RECOVERY",
    "NONE,   PASSING,  recovering,          AWAIT_RECOVERY",
    "NONE,   CRITICAL, '',                  AWAIT_REMOVAL",
    "NONE,   CRITICAL, due,                 REMOVE",
    "LEFT,   CRITICAL, due new,             AWAIT_TURN",
    "LEFT,   CRITICAL, due recovering,      AWAIT_RECOVERY"
  })
  void only_an_ended_session_or_an_unrefuted_warning_costs_a_node_its_locks(
      Report report, HealthStatus liveness, String facts, Action expected) {
    NodeFacts node =
        new NodeFacts(
            report,
            facts.contains("new"),
            facts.contains("running"),
            liveness,
            facts.contains("waited"),
            facts.contains("due"),
            facts.contains("recovering"));

    assertThat(ReapStrategy.action(node)).isEqualTo(expected);
  }
}
