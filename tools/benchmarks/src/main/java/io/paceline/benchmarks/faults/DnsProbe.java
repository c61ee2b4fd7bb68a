package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Asks one member for the SRV records of some services every 100 ms, through one {@code dig}. */
final class DnsProbe implements AutoCloseable {
  private static final long PERIOD_MILLIS = 100;
  private static final long END_SECONDS_MAX = 60;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger queries = new AtomicInteger();
  private final Process dig;
  private final Path records;

  /**
   * Starts to ask.
   *
   * @param services each has one instance
   * @param records a file for what {@code dig} prints
   */
  DnsProbe(Network network, int member, List<String> services, Path records) throws IOException {
    List<String> command = new ArrayList<>(network.prefix(member));
    command.addAll(
        List.of("dig", "@127.0.0.1", "-p", "8600", "+noall", "+answer", "+tries=1", "-f", "-"));
    this.records = records;
    this.dig =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(records.toFile())
            .start();
    timer.scheduleAtFixedRate(() -> ask(services), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void ask(List<String> services) {
    queries.addAndGet(services.size()); // first: those that dig does not take count as unanswered
    try {
      for (String service : services) {
        dig.outputWriter().write(service + ".service.consul SRV\n");
      }
      dig.outputWriter().flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  int queries() {
    return queries.get();
  }

  /** Stops asking, and returns the number of responses that named the instance. */
  long finish() throws IOException, InterruptedException {
    timer.shutdown();
    timer.awaitTermination(END_SECONDS_MAX, TimeUnit.SECONDS);
    dig.outputWriter().close();
    dig.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS);
    try (Stream<String> lines = Files.lines(records)) {
      return lines.filter(line -> line.matches("[^;].*\\sIN\\s+SRV\\s.*")).count();
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    dig.destroyForcibly();
  }
}
