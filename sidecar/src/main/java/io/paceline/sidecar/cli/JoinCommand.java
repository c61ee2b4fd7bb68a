package io.paceline.sidecar.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "join",
    description = "Make the agent join a cluster through one of its members.",
    footerHeading = PacelineCommand.EXAMPLE,
    footer = {"paceline join 10.0.0.2"},
    mixinStandardHelpOptions = true)
final class JoinCommand implements Callable<Integer> {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Parameters(
      paramLabel = "HOST[:PORT]",
      arity = "1..*",
      description = "gossip address of a member")
  private List<String> members = new ArrayList<>();

  @Override
  public Integer call() throws CommandFailure {
    JsonArray joined = new JsonArray();
    for (String member : members) {
      agent.client().put("/v1/agent/join/" + AgentClient.encode(member), "");
      joined.add(member);
      if (!agent.json()) {
        System.out.println("joined through " + member);
      }
    }
    if (agent.json()) {
      JsonObject done = new JsonObject();
      done.add("Joined", joined);
      System.out.println(done);
    }
    return ExitCode.OK.status();
  }
}
