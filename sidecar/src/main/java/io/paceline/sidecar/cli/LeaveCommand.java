package io.paceline.sidecar.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "leave", description = "Make the agent leave the cluster and stop.")
final class LeaveCommand implements Runnable {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public void run() {
    agent.client().put("/v1/agent/leave", "");
    agent.confirm("Left", true, "the agent has left");
  }
}
