package io.paceline.sidecar.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.catalog.HostAndPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "services",
    description = "List the service instances of the whole cluster.",
    footerHeading = PacelineCommand.EXAMPLE,
    footer = {"paceline services web"},
    mixinStandardHelpOptions = true)
final class ServicesCommand implements Callable<Integer> {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Parameters(paramLabel = "SERVICE", description = "list only these services (default: all)")
  private List<String> services = new ArrayList<>();

  @Option(
      names = "--dc",
      paramLabel = "NAME",
      description = "datacenter to list (default: that of the agent)")
  private String datacenter = "";

  @Override
  public Integer call() throws CommandFailure {
    String only =
        services.stream()
            .map(service -> "&service=" + AgentClient.encode(service))
            .collect(Collectors.joining());
    String json =
        agent.client().get("/v1/paceline/services?dc=" + AgentClient.encode(datacenter) + only);
    agent.print(json, ServicesCommand::table);
    return ExitCode.OK.status();
  }

  static String table(String json) {
    Table table = new Table("SERVICE", "ID", "NODE", "ADDRESS", "STATUS", "TAGS", "ATTRIBUTES");
    for (JsonElement element : JsonParser.parseString(json).getAsJsonArray()) {
      JsonObject instance = element.getAsJsonObject();
      table.row(
          instance.get("Service").getAsString(),
          instance.get("ID").getAsString(),
          instance.get("Node").getAsString(),
          address(instance),
          instance.get("Status").getAsString() + (isStale(instance) ? " (stale)" : ""),
          tags(instance),
          attributes(instance.getAsJsonObject("Attributes")));
    }
    return table.toString();
  }

  private static boolean isStale(JsonObject instance) {
    return instance.has("Stale") && instance.get("Stale").getAsBoolean();
  }

  static String address(JsonObject instance) {
    return HostAndPort.of(instance.get("Address").getAsString(), instance.get("Port").getAsInt())
        .toString();
  }

  private static String tags(JsonObject instance) {
    List<String> tags = new ArrayList<>();
    instance.getAsJsonArray("Tags").forEach(tag -> tags.add(tag.getAsString()));
    return String.join(",", tags);
  }

  /** As in the TXT record: an attribute without a value has no equals sign. */
  private static String attributes(JsonObject attributes) {
    List<String> texts = new ArrayList<>();
    for (Map.Entry<String, JsonElement> attribute : attributes.entrySet()) {
      JsonElement value = attribute.getValue();
      texts.add(attribute.getKey() + (value.isJsonNull() ? "" : "=" + value.getAsString()));
    }
    return String.join(",", texts);
  }
}
