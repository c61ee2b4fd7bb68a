package io.paceline.sidecar.cli;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "rtt",
    description = "Estimate the round-trip time between two members.",
    footer = {"paceline rtt web-1 web-3"})
final class RttCommand implements Runnable {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Parameters(index = "0", paramLabel = "A", description = "name of a member")
  private String from = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "B",
      description = "name of another member (default: the agent)")
  private @Nullable String to;

  @Override
  public void run() {
    String query = to == null ? "" : "?to=" + AgentClient.encode(to);
    String json = agent.client().get("/v1/paceline/rtt/" + AgentClient.encode(from) + query);
    agent.print(json, RttCommand::text);
  }

  static String text(String json) {
    double seconds = AgentJson.object(json).get("Seconds").getAsDouble();
    return String.format(Locale.ROOT, "%.3f ms", seconds * 1_000);
  }
}
