package io.paceline.kubernetes;

import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.ratelimit.TokenBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports pod registration results to Kubernetes. Each problem is logged and published as an event
 * once. A successful registration opens the pod's readiness gate. Reports are sent on a separate
 * thread, so that a slow API server does not delay registrations. Thread-safe.
 */
final class PodReports implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PodReports.class);

  private final ApiServer server;
  private final ScheduledExecutorService thread =
      new LoggingScheduler(new OwnedThreads("paceline-pods-events"));
  private final CoalescedTask sender = new CoalescedTask("pod events", this::send, thread);
  private volatile Set<PodProblem> problems = Set.of();
  private volatile Set<Pod> gates = Set.of();

  // Confined to the reporting thread.
  private final Set<PodProblem> logged = new HashSet<>();
  private final Set<PodProblem> reported = new HashSet<>();
  private final Set<Pod> opened = new HashSet<>();
  private final TokenBucket errorLogs = TokenBucket.onePer(Duration.ofMinutes(10));

  PodReports(ApiServer server, Duration retry) {
    this.server = server;
    thread.scheduleWithFixedDelay(
        sender::wake, retry.toMillis(), retry.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Updates the problems to report and the pods whose readiness gates should be opened. */
  synchronized void set(Set<PodProblem> currentProblems, Set<Pod> openGates) {
    if (!currentProblems.equals(problems) || !openGates.equals(gates)) {
      problems = currentProblems;
      gates = openGates;
      sender.wake();
    }
  }

  /** Returns the number of pods that have a problem with this reason. */
  long count(String reason) {
    return problems.stream()
        .filter(problem -> problem.reason().equals(reason))
        .map(PodProblem::pod)
        .distinct()
        .count();
  }

  private interface Request<T> {
    void send(T subject) throws IOException, InterruptedException;
  }

  private void send() {
    Set<PodProblem> current = problems;
    logged.retainAll(current);
    for (PodProblem problem : current) {
      if (logged.add(problem)) {
        log.warn("pod {}: {}", problem.pod(), problem.message());
      }
    }
    try {
      sendOnce(gates, opened, server::openGate, "open a pod's readiness gate");
      sendOnce(current, reported, server::report, "create an event on a pod");
    } catch (InterruptedException e) {
      log.debug("stopped reporting");
    }
  }

  private <T> void sendOnce(Set<T> due, Set<T> done, Request<T> request, String purpose)
      throws InterruptedException {
    done.retainAll(due);
    for (T subject : due) {
      try {
        if (!done.contains(subject)) {
          request.send(subject);
          done.add(subject);
        }
      } catch (IOException e) {
        if (errorLogs.tryTake(System.nanoTime())) {
          log.warn("could not {}; retrying: {}", purpose, e.getMessage());
        }
      }
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    sender.close();
  }
}
