package io.paceline.benchmarks.calls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.FaultTrial.Fault;
import io.paceline.benchmarks.calls.FaultTrial.Kind;
import io.paceline.benchmarks.calls.apps.CallLoad;
import io.paceline.testing.Extended;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that the benchmark actually detects and counts failed calls. */
@Extended
@Tag("benchmarks")
class CallCountingTest {
  private static final long MILLI = 1_000_000;

  @Test
  void every_call_reaches_the_log_with_its_instance_and_its_error() throws Exception {
    var made = new AtomicInteger();
    var control = new PipedOutputStream();
    var output = new ByteArrayOutputStream();
    CallLoad.Client everyOtherFails =
        ports -> {
          int number = made.incrementAndGet();
          ports.accept(8080 + number % 2);
          if (number == 20) {
            control.close();
          }
          if (number % 2 == 0) {
            throw new IOException("two\nlines");
          }
        };

    new CallLoad(100_000, 4, new PrintStream(output, true, UTF_8))
        .run(Map.of("client", everyOtherFails), new PipedInputStream(control));
    CallLog log = new CallLog();
    assertThat(output.toString(UTF_8).lines()).allMatch(log);

    assertThat(log.isComplete()).isTrue();
    assertThat(log.after(0))
        .hasSize(made.get())
        .filteredOn(Call::failed)
        .hasSize(made.get() / 2)
        .allMatch(call -> call.endedAt(8080));
  }

  @Test
  void a_call_that_two_instances_print_counts_as_executed_twice() {
    ExecutionLog log = new ExecutionLog();
    assertThat(List.of("executed 1", "executed 2", "checked", "executed 1")).allMatch(log);
    assertThat(log.test("a line of a library")).isFalse();

    assertThat(log.calls()).isEqualTo(2);
    assertThat(log.duplicates()).isOne();
    assertThat(log.healthChecks()).isOne();
  }

  @Test
  void a_fault_reports_its_failures_and_the_control_is_not_counted_as_a_fault() {
    List<Call> calls =
        List.of(call(9, 1, "reset"), call(11, 1, "timeout"), call(12, 2, ""), call(9_000, 1, ""));
    Map<String, Double> totals = new HashMap<>();

    for (Kind kind : List.of(Kind.CRASH, Kind.NONE)) {
      new Fault(kind, 10 * MILLI, calls)
          .report((key, value) -> totals.merge(key, value, Double::sum));
    }

    assertThat(totals)
        .containsAllEntriesOf(
            Map.of(
                "crash",
                2.0,
                "crash-in-flight",
                1.0,
                "crash-requests",
                4.0,
                "none",
                2.0,
                "any",
                2.0));
  }

  private static Call call(long millis, int port, String error) {
    return new Call(millis * MILLI, new CallLog.Result("Spring", List.of(port), error));
  }
}
