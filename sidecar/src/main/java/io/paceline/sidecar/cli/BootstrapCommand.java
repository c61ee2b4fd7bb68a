package io.paceline.sidecar.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "bootstrap",
    description = {
      "Treat the currently reachable members as the whole cluster.",
      "The agent stops waiting for unresponsive seeds and peers, and becomes ready. It then"
          + " reports the services on the unresponsive members as nonexistent. Use this command"
          + " only if those members are gone, not during a network partition. If they come back,"
          + " the two groups merge into one cluster."
    })
final class BootstrapCommand implements Runnable {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public void run() {
    agent.client().put("/v1/paceline/bootstrap", "");
    agent.confirm(
        "Bootstrapped", true, "the agent no longer waits for members that do not respond");
  }
}
