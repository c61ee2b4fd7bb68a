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
  /** A client that sends requests to the service under test. */
  public interface Client {
    /**
     * Sends one request and throws if it fails.
     *
     * @param ports receives the port of each instance that was tried, where known
     */
    void call(IntConsumer ports) throws Exception;
  }

  /** The connect timeout that every system uses in trials with network faults. */
  public static final Duration CONNECT_TIMEOUT = Duration.ofMillis(250);

  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("load.timeout", 1));

  /**
   * How long the request rate takes to ramp up. The load starts low because the first requests on a
   * cold JVM take a second.
   */
  private static final long RAMP_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long PRINT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long intervalNanos;
  private final int concurrency;
  private final PrintStream out;
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final long startNanos = System.nanoTime();

  private volatile boolean running = true;
  private long printed;

  /** Creates a load generator. The rate and the concurrency limit apply per client. */
  public CallLoad(int rate, int concurrency, PrintStream out) {
    this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / rate;
    this.concurrency = concurrency;
    this.out = out;
  }

  /**
   * Runs the load generator on standard input and output, configured by the {@code load.rate} and
   * {@code load.threads} system properties.
   */
  static void runProcess(Map<String, Client> clients) throws IOException, InterruptedException {
    new CallLoad(Integer.getInteger("load.rate"), Integer.getInteger("load.threads"), System.out)
        .run(clients, System.in);
  }

  /** Sends requests until the input is closed, then waits for in-flight requests to finish. */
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

  /** Sleeps until the given time. Returns false if the load was stopped. */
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

  /** Prints the queued lines in a single write, so that library logging cannot split a line. */
  private void print() {
    StringBuilder text = new StringBuilder();
    for (String line = lines.poll(); line != null; line = lines.poll()) {
      text.append(line);
      printed++;
    }
    out.print(text);
  }

  /** Paces one client's requests. A request is skipped if all threads are busy when it is due. */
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
