package io.paceline.sidecar.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "deregister",
    description = "Remove a service instance that is registered with the agent.",
    footer = {"paceline deregister web-1"})
final class DeregisterCommand implements Runnable {
  @Parameters(paramLabel = "ID", description = "instance ID, as shown by 'paceline services'")
  private String id = "";

  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public void run() {
    agent.client().put("/v1/agent/service/deregister/" + AgentClient.encode(id), "");
    agent.confirm("ID", id, "deregistered " + id);
  }
}
