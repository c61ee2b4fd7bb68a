package io.paceline.sidecar.cli;

import com.google.gson.JsonObject;
import io.paceline.common.internal.validation.DisplayText;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "reload",
    description = {
      "Reload the agent's configuration, service and token files.",
      "The command reports what was applied and which options need a restart. If a file is"
          + " invalid, the command prints the error and exits with code 6."
    })
final class ReloadCommand implements Runnable {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public void run() {
    String json = agent.client().put("/v1/agent/reload?report", "");
    JsonObject report = AgentJson.object(json);
    agent.print(json, _ -> String.join("\n", AgentJson.texts(report, "Outcome")));
    List<String> errors = AgentJson.texts(report, "Errors");
    if (!errors.isEmpty()) {
      throw new CommandFailure(ExitCode.REFUSED, DisplayText.line(String.join("; ", errors)));
    }
  }
}
