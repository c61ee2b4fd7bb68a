package io.paceline.faults.testbed;

import java.io.IOException;
import java.util.List;

/**
 * A single-agent pool set up from a copy of another datacenter's configuration, with the same
 * datacenter name, certificate and services. Its instances are not recorded in the history, so any
 * answer that includes one counts as a violation.
 */
public final class Twin {
  private final Machine machine;
  private final AgentDaemon daemon;
  private final List<String> services;

  Twin(Machine machine, AgentDaemon daemon, List<String> services) {
    this.machine = machine;
    this.daemon = daemon;
    this.services = services;
  }

  /** Starts the twin as a new pool, runs the step, and then kills the twin. */
  public void running(Machine.Step meanwhile) throws IOException {
    machine.launch(daemon);
    machine.awaitStart();
    for (String service : services) {
      Retry.untilDone("the twin has " + service, () -> daemon.register(new Deployment(service, 1)));
    }
    meanwhile.run();
    machine.end("KILL");
    machine.eraseData();
  }
}
