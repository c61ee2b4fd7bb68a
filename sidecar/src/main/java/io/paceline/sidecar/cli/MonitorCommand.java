package io.paceline.sidecar.cli;

import io.paceline.common.internal.validation.DisplayText;
import java.time.Duration;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "monitor",
    description = "Stream the agent's log.",
    footer = {"paceline monitor --log-level debug"})
final class MonitorCommand implements Runnable {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Option(
      names = "--log-level",
      paramLabel = "trace|debug|info|warn|error",
      description =
          "lowest level to show, regardless of the agent's log level (default:"
              + " ${DEFAULT-VALUE})",
      defaultValue = "info")
  private String level = "info";

  @Override
  public void run() {
    String path = "/v1/agent/monitor?loglevel=" + AgentClient.encode(level);
    String form = agent.json() ? "&logjson" : "";
    UnaryOperator<String> escape = agent.json() ? DisplayText::json : DisplayText::lines;
    agent.client().stream(
        path + form, Duration.ZERO, line -> System.out.println(escape.apply(line)));
  }
}
