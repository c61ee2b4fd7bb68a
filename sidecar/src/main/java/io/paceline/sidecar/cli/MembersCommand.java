package io.paceline.sidecar.cli;

import com.google.gson.JsonObject;
import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.gossip.internal.serf.Members;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "members", description = "List the cluster members.")
final class MembersCommand implements Runnable {
  private static final String[] STATUS = {"none", "alive", "leaving", "left", "failed"};

  @Mixin private final AgentConnection agent = new AgentConnection();

  @Option(
      names = "--status",
      paramLabel = "alive|leaving|left|failed",
      description = "list only the members with this status")
  private String status = "";

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      description = "list only the members with this tag")
  private List<String> tags = new ArrayList<>();

  @Override
  public void run() {
    if (!status.isEmpty() && !List.of(STATUS).contains(status)) {
      throw new IllegalArgumentException("--status must be alive, leaving, left or failed");
    }
    if (!tags.stream().allMatch(tag -> tag.contains("="))) {
      throw new IllegalArgumentException("--tag must be KEY=VALUE");
    }
    String json = agent.client().get("/v1/paceline/members");
    agent.print(
        json,
        member -> status(member).startsWith(status) && tags(member).containsAll(tags),
        MembersCommand::table);
  }

  static String table(List<JsonObject> members) {
    Table table = new Table("NAME", "ADDRESS", "STATUS", "VERSION", "TAGS");
    for (JsonObject member : members) {
      table.row(
          member.get("Name").getAsString(),
          address(member),
          status(member),
          AgentJson.text(member.getAsJsonObject("Tags"), CatalogTags.RELEASE),
          String.join(",", tags(member)));
    }
    return table.toString();
  }

  static String address(JsonObject member) {
    return HostAndPort.of(member.get("Addr").getAsString(), member.get("Port").getAsInt())
        .toString();
  }

  static String status(JsonObject member) {
    int code = member.get("Status").getAsInt();
    String status = code >= 0 && code < STATUS.length ? STATUS[code] : Integer.toString(code);
    return member.has("Suspect") ? status + " (suspect)" : status;
  }

  /** Returns the names of the members that are suspected to have failed. */
  static List<String> suspects(List<JsonObject> members) {
    return members.stream()
        .filter(member -> member.has("Suspect"))
        .map(member -> AgentJson.text(member, "Name"))
        .toList();
  }

  /** Returns a member's tags, without Paceline's internal ones. */
  private static List<String> tags(JsonObject member) {
    return member.getAsJsonObject("Tags").entrySet().stream()
        .filter(tag -> !Members.isReservedTag(tag.getKey()))
        .map(tag -> tag.getKey() + "=" + tag.getValue().getAsString())
        .toList();
  }
}
