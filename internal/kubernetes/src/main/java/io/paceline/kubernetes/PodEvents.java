package io.paceline.kubernetes;

import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.LoggingScheduler;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.ratelimit.TokenBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each current problem once, in the log and as an event on its pod. It has its own thread,
 * so that a slow API server delays no registration. Thread-safe.
 */
final class PodEvents implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PodEvents.class);

  private final ApiServer server;
  private final ScheduledExecutorService thread =
      new LoggingScheduler(new OwnedThreads("paceline-pods-events"));
  private final CoalescedTask sender = new CoalescedTask("pod events", this::send, thread);
  private volatile Set<PodProblem> problems = Set.of();

  // Confined to that thread.
  private final Set<PodProblem> logged = new HashSet<>();
  private final Set<PodProblem> reported = new HashSet<>();
  private final TokenBucket errorLogs = TokenBucket.onePer(Duration.ofMinutes(10));

  PodEvents(ApiServer server, Duration retry) {
    this.server = server;
    thread.scheduleWithFixedDelay(
        sender::wake, retry.toMillis(), retry.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Replaces the current problems. */
  synchronized void set(Set<PodProblem> current) {
    if (!current.equals(problems)) {
      problems = current;
      sender.wake();
    }
  }

  long count(String reason) {
    return problems.stream().filter(problem -> problem.reason().equals(reason)).count();
  }

  private void send() {
    Set<PodProblem> current = problems;
    logged.retainAll(current);
    reported.retainAll(current);
    for (PodProblem problem : current) {
      if (logged.add(problem)) {
        log.warn("pod {}/{}: {}", problem.namespace(), problem.pod(), problem.message());
      }
      try {
        if (!reported.contains(problem)) {
          server.report(problem);
          reported.add(problem);
        }
      } catch (IOException e) {
        if (errorLogs.tryTake(System.nanoTime())) {
          log.warn("could not create an event on {}; retrying: {}", problem.pod(), e.getMessage());
        }
      } catch (InterruptedException e) {
        return; // closed
      }
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    sender.close();
  }
}
