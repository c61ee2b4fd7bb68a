package io.paceline.benchmarks.calls.apps;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Makes calls at a steady rate until its input ends, and prints a line for each.
 *
 * <pre>
 * call BEGAN CLIENT PORT,PORT [ERROR]
 * calls COUNT
 * </pre>
 *
 * <p>BEGAN is {@link System#nanoTime}, which is the same clock in all processes on Linux. The last
 * line follows the last call.
 */
public final class CallLoad {
  /** One way to call a service. */
  public interface Client {
    /**
     * Makes one call, and throws unless it succeeds.
     *
     * @param ports takes the port of each instance that the call is known to have been sent to
     */
    void call(IntConsumer ports) throws Exception;
  }

  /** The same for every system, in all trials with network faults. */
  public static final Duration CONNECT_TIMEOUT = Duration.ofMillis(250);

  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("load.timeout", 1));

  /** A cold JVM needs a second for its first calls, so the rate rises over this time. */
  private static final long RAMP_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long PRINT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long intervalNanos;
  private final int concurrency;
  private final PrintStream out;
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final long startNanos = System.nanoTime();

  private volatile boolean running = true;
  private long printed;

  /** The calls per second and the limit of concurrent calls hold for each client. */
  public CallLoad(int rate, int concurrency, PrintStream out) {
    this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / rate;
    this.concurrency = concurrency;
    this.out = out;
  }

  /** Runs on the standard streams, with the properties {@code load.rate} and {@code .threads}. */
  static void runProcess(Map<String, Client> clients) throws IOException, InterruptedException {
    new CallLoad(Integer.getInteger("load.rate"), Integer.getInteger("load.threads"), System.out)
        .run(clients, System.in);
  }

  /** Returns when the input has ended, and then the calls under way. */
  public void run(Map<String, Client> clients, InputStream input)
      throws IOException, InterruptedException {
    List<Thread> threads = new ArrayList<>();
    clients.forEach(
        (name, client) -> {
          Schedule schedule = new Schedule();
          for (int i = 0; i < concurrency; i++) {
            threads.add(new Thread(() -> callRepeatedly(name, client, schedule), name));
          }
        });
    threads.add(new Thread(this::printRepeatedly, "printer"));
    threads.forEach(Thread::start);
    input.readAllBytes();
    running = false;
    threads.forEach(LockSupport::unpark);
    for (Thread thread : threads) {
      thread.join();
    }
    print();
    out.println("calls " + printed);
  }

  private void callRepeatedly(String name, Client client, Schedule schedule) {
    while (awaitTime(schedule.next())) {
      long began = System.nanoTime();
      StringJoiner ports = new StringJoiner(",").setEmptyValue("0");
      String error = "";
      try {
        client.call(port -> ports.add(Integer.toString(port)));
      } catch (Exception e) {
        error = " " + describe(e);
      }
      lines.add("call " + began + " " + name + " " + ports + error + "\n");
    }
  }

  /** Returns false if the load has ended. */
  private boolean awaitTime(long dueNanos) {
    while (running && dueNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
    }
    return running;
  }

  private static String describe(Throwable error) {
    StringJoiner causes = new StringJoiner(" < ");
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      causes.add(cause.toString());
    }
    return causes.toString().replaceAll("\\s+", " ");
  }

  private void printRepeatedly() {
    while (awaitTime(System.nanoTime() + PRINT_INTERVAL_NANOS)) {
      print();
    }
  }

  /** One write, so that the log of a library cannot split a line. */
  private void print() {
    StringBuilder text = new StringBuilder();
    for (String line = lines.poll(); line != null; line = lines.poll()) {
      text.append(line);
      printed++;
    }
    out.print(text);
  }

  /** The times of one client's calls. A time that no thread was free for is skipped. */
  private final class Schedule {
    private long dueNanos = startNanos;

    synchronized long next() {
      double ramp = Math.min(1, 0.01 + Math.pow((dueNanos - startNanos) / (double) RAMP_NANOS, 2));
      long stepNanos = Math.min((long) (intervalNanos / ramp), RAMP_NANOS / 10);
      dueNanos = Math.max(dueNanos + stepNanos, System.nanoTime());
      return dueNanos;
    }
  }
}
