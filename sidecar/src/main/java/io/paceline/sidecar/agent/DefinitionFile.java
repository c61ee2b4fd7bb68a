package io.paceline.sidecar.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.json.ServiceDefinitionJson;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.registration.Registration;
import io.paceline.http.routing.HttpProblem;
import io.paceline.sidecar.options.SimilarName;
import io.paceline.sidecar.options.YamlFile;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a JSON or YAML file of service definitions in Consul's format: one {@code service} or a
 * list of {@code services}. The fields are those of an HTTP registration.
 */
final class DefinitionFile {
  private final YamlFile file;
  private final CheckTargets targets;

  private DefinitionFile(Path file, CheckTargets targets) {
    this.file = new YamlFile(file);
    this.targets = targets;
  }

  /**
   * Returns the file's definitions.
   *
   * @param targets addresses that checks may connect to
   * @throws IllegalArgumentException naming the file, line and column of an error
   */
  static List<Registration> read(Path file, CheckTargets targets) {
    return new DefinitionFile(file, targets).services();
  }

  private List<Registration> services() {
    Node root = file.read("definition file");
    if (!(root instanceof MappingNode mapping)) {
      throw file.invalid(root, "the file must have the key \"service\" or \"services\"");
    }
    List<Registration> services = new ArrayList<>();
    for (NodeTuple entry : mapping.getValue()) {
      switch (key(entry)) {
        case "service" -> services.add(service(entry.getValueNode()));
        case "services" -> {
          if (!(entry.getValueNode() instanceof SequenceNode list)) {
            throw file.invalid(entry.getValueNode(), "\"services\" takes a list");
          }
          list.getValue().forEach(one -> services.add(service(one)));
        }
        default ->
            throw file.invalid(
                entry.getKeyNode(),
                SimilarName.unknownKey(key(entry), List.of("service", "services")));
      }
    }
    return services;
  }

  private Registration service(Node node) {
    if (!(node instanceof MappingNode mapping)) {
      throw file.invalid(node, "a service must be a mapping");
    }
    JsonObject fields = object(mapping);
    try {
      return Registration.of(ConsulJson.readRequest(fields, ServiceDefinitionJson.class), targets)
          .withToken(token(fields));
    } catch (HttpProblem | IllegalArgumentException e) {
      String what = String.valueOf(e.getMessage());
      throw file.invalid(
          offendingNode(mapping, what), what.replaceFirst("^Request decode failed: (json: )?", ""));
    }
  }

  /** Returns the service's ACL token. As in Consul, only a file has it as a field. */
  private static String token(JsonObject service) {
    for (String name : service.keySet()) {
      JsonElement value = service.get(name);
      if (name.equalsIgnoreCase("token") && !value.isJsonNull()) {
        if (!value.isJsonPrimitive()) {
          throw new IllegalArgumentException(name + " must be a string");
        }
        return value.getAsString();
      }
    }
    return "";
  }

  /** The field named in an error message, or else the whole service. */
  private Node offendingNode(MappingNode service, String sentence) {
    for (NodeTuple entry : service.getValue()) {
      String name = key(entry);
      if (sentence.contains('"' + name + '"')
          || sentence.contains(name + " ")
          || startsWith(sentence, name)) {
        return entry.getKeyNode();
      }
    }
    return service;
  }

  private JsonObject object(MappingNode mapping) {
    JsonObject object = new JsonObject();
    for (NodeTuple entry : mapping.getValue()) {
      if (object.has(key(entry))) {
        throw file.invalid(entry.getKeyNode(), "duplicate key \"" + key(entry) + "\"");
      }
      object.add(key(entry), value(entry.getValueNode()));
    }
    return object;
  }

  private JsonElement value(Node node) {
    if (node.isTwoStepsConstruction()) { // SnakeYAML marks a cycle of aliases in this way.
      throw file.invalid(node, "a value must not contain an alias of itself");
    }
    if (node instanceof MappingNode mapping) {
      return object(mapping);
    }
    if (node instanceof SequenceNode list) {
      JsonArray array = new JsonArray();
      list.getValue().forEach(element -> array.add(value(element)));
      return array;
    }
    return node instanceof ScalarNode scalar ? scalar(scalar) : JsonNull.INSTANCE;
  }

  private JsonElement scalar(ScalarNode scalar) {
    String text = scalar.getValue();
    if (scalar.getTag().equals(Tag.NULL)) {
      return JsonNull.INSTANCE;
    } else if (scalar.getTag().equals(Tag.BOOL)) {
      if (!text.matches("(?i)true|false")) { // YAML 1.1 also has yes, no, on and off.
        throw file.invalid(
            scalar, "\"" + text + "\" is ambiguous: write true or false, or quote it");
      }
      return new JsonPrimitive(Boolean.parseBoolean(text));
    } else if (scalar.getTag().equals(Tag.INT) || scalar.getTag().equals(Tag.FLOAT)) {
      try {
        return new JsonPrimitive(new BigDecimal(text));
      } catch (NumberFormatException e) {
        throw file.invalid(
            scalar, "\"" + text + "\" is not a decimal number: quote it to make it a string");
      }
    }
    return new JsonPrimitive(text);
  }

  private String key(NodeTuple entry) {
    if (entry.getKeyNode() instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw file.invalid(entry.getKeyNode(), "a key must be a string");
  }

  /** Returns whether a message begins with the name of a field, as Consul spells it. */
  private static boolean startsWith(String sentence, String name) {
    return sentence
        .toLowerCase(Locale.ROOT)
        .startsWith(name.toLowerCase(Locale.ROOT).replace("_", "") + " ");
  }
}
