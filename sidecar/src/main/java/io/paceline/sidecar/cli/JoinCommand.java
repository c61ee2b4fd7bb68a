package io.paceline.sidecar.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.paceline.common.validation.DisplayText;
import java.util.ArrayList;
import java.util.Iterator;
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
    for (Iterator<String> rest = members.iterator(); rest.hasNext(); ) {
      String member = rest.next();
      try {
        agent.client().put("/v1/agent/join/" + AgentClient.encode(member), "");
      } catch (CommandFailure e) {
        // As with "consul join", reaching one member counts as success.
        if (e.exitCode() != ExitCode.REFUSED || (joined.isEmpty() && !rest.hasNext())) {
          throw e;
        }
        System.err.println(DisplayText.line(member + ": " + e.getMessage()));
        continue;
      }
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
