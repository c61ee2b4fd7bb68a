package io.paceline.sidecar.cli;

import com.google.gson.JsonObject;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "bootstrap",
    description = {
      "Treat the currently reachable members as the whole cluster.",
      "The agent stops waiting for seeds and peers that do not respond, becomes"
          + " ready, and reports that their services do not exist. Use it only if they are"
          + " gone, not during a network partition. If they return, the agent merges with"
          + " them."
    },
    mixinStandardHelpOptions = true)
final class BootstrapCommand implements Callable<Integer> {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public Integer call() throws CommandFailure {
    agent.client().put("/v1/paceline/bootstrap", "");
    if (agent.json()) {
      JsonObject done = new JsonObject();
      done.addProperty("Bootstrapped", true);
      System.out.println(done);
    } else {
      System.out.println("the agent no longer waits for members that do not respond");
    }
    return ExitCode.OK.status();
  }
}
