package io.paceline.sidecar.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.consul.json.GoDuration;
import io.paceline.validation.DisplayText;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "drain",
    description = "Take a service out of all answers before it stops, and wait until members know.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class DrainCommand implements Callable<Integer> {
  @Parameters(paramLabel = "ID", description = "the instance's ID, as 'paceline services' shows it")
  private String id = "";

  @Option(
      names = "--linger",
      paramLabel = "TIME",
      description = "then wait this long for clients that poll, such as a DNS TTL (default: 0s)")
  private String linger = "0s";

  @Option(
      names = "--stop-time",
      paramLabel = "TIME",
      description =
          "the drain ends when the service has restarted, or after this time (default: 90s)")
  private String stopTime = "";

  @Option(names = "--off", description = "end the drain now")
  private boolean off;

  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public Integer call() throws CommandFailure {
    String query =
        "?enable="
            + !off
            + "&linger="
            + AgentClient.encode(linger)
            + (stopTime.isEmpty() ? "" : "&stop-time=" + AgentClient.encode(stopTime));
    Duration delay =
        GoDuration.parse(linger)
            .filter(time -> !time.isNegative())
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "--linger must be a time like 5s, not \"" + linger + '"'));
    String json =
        agent.client().putAndAwait("/v1/paceline/drain/" + AgentClient.encode(id) + query, delay);
    Acknowledgements outcome = parse(json);
    agent.print(
        json,
        answer ->
            id
                + (off ? " no longer drains: " : " drains: ")
                + DisplayText.line(outcome.toString()));
    return (outcome.isComplete() ? ExitCode.OK : ExitCode.UNACKNOWLEDGED).status();
  }

  private static Acknowledgements parse(String json) {
    JsonObject outcome = JsonParser.parseString(json).getAsJsonObject();
    return Acknowledgements.of(
        outcome.get("Acknowledged").getAsInt(),
        outcome.getAsJsonArray("Missing").asList().stream().map(JsonElement::getAsString).toList());
  }
}
