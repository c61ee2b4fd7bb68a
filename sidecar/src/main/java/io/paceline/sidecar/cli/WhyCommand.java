package io.paceline.sidecar.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.validation.DisplayText;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "why",
    description = "Show why a member was suspected or declared dead.",
    footerHeading = PacelineCommand.EXAMPLE,
    footer = {"paceline why web-3"},
    mixinStandardHelpOptions = true)
final class WhyCommand implements Callable<Integer> {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Parameters(paramLabel = "NAME", description = "name of the member")
  private String name = "";

  @Override
  public Integer call() throws CommandFailure {
    String json = agent.client().get("/v1/paceline/why/" + AgentClient.encode(name));
    agent.print(json, history -> table(name, history));
    return ExitCode.OK.status();
  }

  static String table(String name, String json) {
    JsonArray history = JsonParser.parseString(json).getAsJsonArray();
    if (history.isEmpty()) {
      return "no suspicion of " + DisplayText.line(name) + " is known";
    }
    Table table = new Table("TIME", "WHAT", "INCARNATION", "BY", "DETAIL");
    for (JsonElement element : history) {
      JsonObject line = element.getAsJsonObject();
      String by = line.get("By").getAsString();
      table.row(
          line.get("Time").getAsString(),
          line.get("What").getAsString().replace('_', ' '),
          line.get("Incarnation").getAsString(),
          by.isEmpty() ? "this agent" : by,
          line.get("Detail").getAsString());
    }
    return table.toString();
  }
}
