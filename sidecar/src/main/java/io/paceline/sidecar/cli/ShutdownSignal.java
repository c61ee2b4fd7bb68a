package io.paceline.sidecar.cli;

import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.agent.ProcessSignal;
import io.paceline.sidecar.agent.StopSignal;
import io.paceline.sidecar.log.AgentLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGTERM and SIGINT. The handlers are installed before the agent starts, because it
 * becomes visible to peers during startup, and they should see it leave gracefully rather than
 * fail.
 */
final class ShutdownSignal {
  /** How long a signal waits for the agent to finish starting. */
  private static final long START_TIMEOUT_SECONDS = 10;

  /**
   * The shutdown timeout. It is slightly longer than the agent's own limits, which are 4 s to hand
   * over its leases and then 9 s to leave, and shorter than the systemd unit's.
   */
  private static final long TIMEOUT_SECONDS = 14;

  private volatile boolean leave;
  private volatile boolean hasBegunStartup;
  private final CompletableFuture<Optional<Agent>> started = new CompletableFuture<>();
  private final Thread hook = new Thread(this::end, "paceline-shutdown");

  /** Installs the signal handlers. */
  ShutdownSignal(boolean leaveOnInterrupt, boolean leaveOnTerminate) {
    this.leave = leaveOnInterrupt;
    Runtime.getRuntime().addShutdownHook(hook);
    // Handle the signals directly, because a shutdown hook cannot tell which one arrived. This also
    // avoids the JVM's default exit status of 128 plus the signal number, which supervisors report
    // as an error.
    ProcessSignal.INT.handle(() -> terminate(leaveOnInterrupt));
    ProcessSignal.TERM.handle(() -> terminate(leaveOnTerminate));
  }

  private void terminate(boolean leaveFirst) {
    StopSignal.onReceived();
    leave = leaveFirst;
    Runtime.getRuntime().exit(ExitCode.OK.status());
  }

  /** Reports that startup begins. Until then, a signal has no agent to wait for. */
  void onStarting() {
    hasBegunStartup = true;
  }

  /** Reports that startup has finished. The agent is null if startup failed. */
  void onStarted(@Nullable Agent agent) {
    started.complete(Optional.ofNullable(agent));
  }

  /**
   * Returns whether the shutdown was triggered by a signal. If so, blocks until the agent is
   * closed; otherwise, removes the shutdown hook.
   */
  boolean wasReceived() throws InterruptedException {
    try {
      return !Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      hook.join(TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
      return true;
    }
  }

  private void end() {
    if (hasBegunStartup) {
      started
          .completeOnTimeout(Optional.empty(), START_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join()
          .ifPresent(this::end);
    }
    AgentLog.flush();
  }

  private void end(Agent agent) {
    if (leave) {
      agent.leave().completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } else {
      LoggerFactory.getLogger(ShutdownSignal.class).info("stopping without leaving the cluster");
      agent.announceRestart().completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
    agent.close();
  }
}
