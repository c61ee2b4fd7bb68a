package io.paceline.sidecar.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.paceline.internal.settings.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "tags",
    description = {"Change the agent's tags.", "The change lasts until the agent restarts."},
    footer = {"paceline tags --set role=db --delete old"})
final class TagsCommand implements Runnable {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Option(
      names = "--set",
      converter = Pair.class,
      paramLabel = "KEY=VALUE",
      description = "add a tag or change its value; may be repeated")
  private List<Map.Entry<String, String>> set = new ArrayList<>();

  @Option(names = "--delete", paramLabel = "KEY", description = "remove a tag; may be repeated")
  private List<String> deleted = new ArrayList<>();

  static final class Pair implements ITypeConverter<Map.Entry<String, String>> {
    @Override
    public Map.Entry<String, String> convert(String text) {
      return ValueType.pair(text);
    }
  }

  @Override
  public void run() {
    JsonObject body = body();
    agent.client().put("/v1/paceline/tags", body.toString());
    System.out.println(agent.json() ? body : "changed");
  }

  private JsonObject body() {
    if (set.isEmpty() && deleted.isEmpty()) {
      throw new IllegalArgumentException("nothing to change: give --set or --delete");
    }
    JsonObject pairs = new JsonObject();
    set.forEach(tag -> pairs.addProperty(tag.getKey(), tag.getValue()));
    JsonArray keys = new JsonArray();
    deleted.forEach(keys::add);
    JsonObject body = new JsonObject();
    body.add("Set", pairs);
    body.add("Delete", keys);
    return body;
  }
}
