package io.paceline.sidecar.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.common.validation.DisplayText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "datacenters",
    description = {
      "List the linked datacenters and this agent's WAN connections.",
      "Datacenters are listed in failover order."
    })
final class DatacentersCommand implements Runnable {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public void run() {
    agent.print(agent.client().get("/v1/paceline/datacenters"), DatacentersCommand::tables);
  }

  private static String tables(String json) {
    JsonObject status = AgentJson.object(json);
    StringBuilder text =
        new StringBuilder().append(datacenters(status.getAsJsonArray("Datacenters")));
    if (!status.getAsJsonArray("Links").isEmpty()) {
      text.append('\n').append(links(status.getAsJsonArray("Links")));
    }
    for (JsonElement problem : status.getAsJsonArray("Problems")) {
      text.append("problem: ").append(DisplayText.line(problem.getAsString())).append('\n');
    }
    return text.toString();
  }

  private static Table datacenters(JsonArray all) {
    Table table = new Table("DATACENTER", "STATUS", "MEMBERS", "GATEWAYS", "RTT", "LAG", "VIA");
    for (JsonObject one : AgentJson.objects(all)) {
      table.row(
          one.get("Name").getAsString(),
          one.get("Status").getAsString(),
          one.get("Members").getAsString(),
          names(one, "Gateways"),
          millis(one, "RoundTripMillis"),
          millis(one, "LagMillis"),
          names(one, "Via"));
    }
    return table;
  }

  private static Table links(JsonArray all) {
    Table table = new Table("LINK", "DATACENTER", "RTT", "SENT", "RECEIVED");
    for (JsonObject one : AgentJson.objects(all)) {
      table.row(
          one.get("Peer").getAsString(),
          one.get("Datacenter").getAsString(),
          millis(one, "RoundTripMillis"),
          one.get("BytesSent") + " B",
          one.get("BytesReceived") + " B");
    }
    return table;
  }

  private static String millis(JsonObject object, String field) {
    return object.has(field) ? object.get(field) + " ms" : "";
  }

  private static String names(JsonObject object, String field) {
    return object.has(field) ? String.join(",", AgentJson.texts(object, field)) : "";
  }
}
