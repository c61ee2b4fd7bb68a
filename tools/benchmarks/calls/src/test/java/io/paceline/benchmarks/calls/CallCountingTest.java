package io.paceline.benchmarks.calls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.OutageTrial.Signal;
import io.paceline.benchmarks.calls.OutageTrial.Timeline;
import io.paceline.benchmarks.calls.apps.CallLoad;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The benchmark counts failures when there are some. */
class CallCountingTest {
  private static final long MILLI = 1_000_000;
  private static final int FROZEN = 1;
  private static final int STOPPED = 2;
  private static final int KILLED = 3;
  private static final int HEALTHY = 4;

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
  void the_table_attributes_each_failure_to_its_signal() {
    CallsReport report = new CallsReport();
    report.addOutages(
        Contestant.PACELINE,
        timeline(call(1, FROZEN, "timeout"), call(2, HEALTHY, ""), call(30_010, KILLED, "reset")));
    report.addOutages(
        Contestant.EUREKA,
        timeline(
            call(1, FROZEN, "timeout"),
            call(32_000, STOPPED, "refused"),
            call(30_030, KILLED, "refused"),
            call(39_900, KILLED, "refused")));

    assertThat(report.table().lines().skip(2))
        .containsExactly(
            "| calls lost by `kill -9`: in flight | 1 | 0 | 0.0 |",
            "| calls lost by `kill -9`: sent later | 0 | 2, for more than 10 s | ∞ |",
            "| calls lost by SIGTERM | 0 | 1, for 12.0 s | ∞ |",
            "| calls sent to a frozen instance, one of four, in 10 s"
                + " | 50.00 % (1 of 2) | 100.00 % (1 of 1) | 2.0 |");
  }

  private static Timeline timeline(Call... calls) {
    return new Timeline(
        List.of(calls),
        new Signal(FROZEN, 0, 0),
        new Signal(STOPPED, 20_000 * MILLI, 20_000 * MILLI),
        new Signal(KILLED, 30_000 * MILLI, 30_020 * MILLI),
        40_000 * MILLI);
  }

  private static Call call(long millis, int port, String error) {
    return new Call(millis * MILLI, new CallLog.Result("Spring", List.of(port), error));
  }
}
