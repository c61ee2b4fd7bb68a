package io.paceline.sidecar.cli;

import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.agent.ProcessSignal;
import io.paceline.sidecar.log.AgentLog;
import io.paceline.sidecar.options.AgentOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Runs an agent in the foreground until {@code paceline leave}, SIGTERM or SIGINT shuts it down.
 */
@Command(name = "agent", description = "Run an agent, a cluster member that serves DNS and HTTP.")
final class AgentCommand implements Callable<Integer> {
  private static final long ADDRESS_POLL_MILLIS = 500;

  @Mixin private final AgentOptions options = new AgentOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.read(System.getenv());
    // Wait for logging to initialize. Until it does, SLF4J returns substitute loggers instead of
    // Logback's.
    Preloading.await();
    options.configureLog();
    OutOfMemoryExit.install();
    OldGarbage.collectInBackground();
    // The lease is never released. Closing the last node would otherwise wait up to a second for
    // all threads to exit, including the log's, and a restart would keep the ports closed for that
    // long. The wait only serves applications that outlive their node (decision 18).
    SharedThreads.lease();
    ShutdownSignal signal =
        new ShutdownSignal(options.leavesOnInterrupt(), options.leavesOnTerminate());
    ProcessSignal.HUP.handle(() -> log().info("ignored SIGHUP: the agent is still starting"));
    awaitAddresses();
    signal.onStarting();
    @Nullable Agent agent = null;
    try {
      agent = Agent.start(options);
    } finally {
      signal.onStarted(agent);
    }
    ProcessSignal.awaitHandlers(); // a script may send a signal as soon as it reads the banner
    announce(banner(agent));
    Systemd.notifyWhenReady(agent);

    agent.awaitLeft();
    if (!signal.wasReceived()) {
      agent.close();
      requireName(agent);
      requireDatacenter(agent);
      if (agent.failure().isPresent()) {
        throw new CommandFailure(ExitCode.UNAVAILABLE, agent.failure().get());
      }
    }
    return ExitCode.OK.status();
  }

  /**
   * Waits until every listener has an address, for example from DHCP. Unlike gossip, they cannot
   * begin on loopback and move later, because the address decides how they must be secured.
   */
  private void awaitAddresses() throws IOException, InterruptedException {
    Optional<String> listener = options.listenerWithoutAddress();
    if (listener.isPresent()) {
      log()
          .warn(
              "the interface or block in {} has no address yet; waiting for one before starting; check its network",
              listener.get());
      do {
        Thread.sleep(ADDRESS_POLL_MILLIS);
      } while (options.listenerWithoutAddress().isPresent());
    }
  }

  /** Not a constant, because this class is loaded before logging is initialized. */
  private static Logger log() {
    return LoggerFactory.getLogger(Agent.class);
  }

  /**
   * Prints the startup banner, from which scripts read the agent's addresses. Standard output is
   * written on a separate thread, so that a stalled reader cannot block the agent.
   */
  private static void announce(String banner) {
    if (AgentLog.isStructured()) {
      log().info(banner);
    } else {
      OwnedThreads.daemon("paceline-banner", () -> System.out.println(banner)).start();
    }
  }

  private static String banner(Agent agent) {
    return agent.name()
        + " is up: gossip "
        + DisplayText.of(agent.gossipAddress())
        + ", DNS "
        + DisplayText.of(agent.dnsAddress())
        + ", HTTP "
        + DisplayText.of(agent.httpAddress())
        + agent.metricsAddress().map(at -> ", metrics " + DisplayText.of(at)).orElse("");
  }

  private static void requireName(Agent agent) {
    Optional<InetSocketAddress> winner = agent.nameConflictWinner();
    if (winner.isPresent()) {
      throw new CommandFailure(
          ExitCode.NAME_TAKEN,
          "the name \"%s\" belongs to the process at %s: stop that process, or give this agent another name with --node"
              .formatted(agent.name(), DisplayText.of(winner.get())));
    }
  }

  /**
   * Fails on a datacenter mismatch, with an exit code that makes a supervisor restart the agent.
   * The new process gets the datacenter from the servers.
   */
  private static void requireDatacenter(Agent agent) {
    Optional<String> problem = agent.wrongDatacenter();
    if (problem.isPresent()) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          problem.get() + "; start the agent again, with their datacenter or none in --dc");
    }
  }
}
