package io.paceline.sidecar.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.json.ServiceDefinitionJson;
import io.paceline.files.FileProblem;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.registration.Registration;
import io.paceline.http.routing.HttpProblem;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a JSON or YAML file of service definitions in Consul's format: one {@code service} or a
 * list of {@code services}. The fields are those of an HTTP registration. The YAML parser also
 * reads JSON (a subset of YAML, except for tabs), so every error has a line and a column.
 */
final class DefinitionFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final int NESTING_MAX = 16;
  private static final int ALIASES_MAX = 50;

  private final Path file;
  private final CheckTargets targets;

  private DefinitionFile(Path file, CheckTargets targets) {
    this.file = file;
    this.targets = targets;
  }

  /**
   * Returns the file's definitions.
   *
   * @param targets addresses that checks may connect to
   * @throws IllegalArgumentException naming the file, line and column of an error
   */
  static List<Registration> read(Path file, CheckTargets targets) {
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw new IllegalArgumentException(file + " exceeds " + BYTES_MAX + " bytes");
      }
      String text = Files.readString(file, StandardCharsets.UTF_8);
      return new DefinitionFile(file, targets).services(text);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not read definition file " + file + ": " + FileProblem.describe(file, e), e);
    }
  }

  private List<Registration> services(String text) {
    boolean json = file.toString().endsWith(".json");
    Node root = compose(json ? text.replace('\t', ' ') : text);
    if (!(root instanceof MappingNode mapping)) {
      throw invalid(root, "the file must have the key \"service\" or \"services\"");
    }
    List<Registration> services = new ArrayList<>();
    for (NodeTuple entry : mapping.getValue()) {
      switch (key(entry)) {
        case "service" -> services.add(service(entry.getValueNode()));
        case "services" -> {
          if (!(entry.getValueNode() instanceof SequenceNode list)) {
            throw invalid(entry.getValueNode(), "\"services\" takes a list");
          }
          list.getValue().forEach(one -> services.add(service(one)));
        }
        default -> throw invalid(entry.getKeyNode(), "unknown key \"" + key(entry) + "\"");
      }
    }
    return services;
  }

  private @Nullable Node compose(String text) {
    LoaderOptions limits = new LoaderOptions();
    limits.setNestingDepthLimit(NESTING_MAX);
    limits.setMaxAliasesForCollections(ALIASES_MAX);
    try {
      return new Yaml(limits).compose(new StringReader(text));
    } catch (MarkedYAMLException e) {
      throw invalid(Optional.ofNullable(e.getProblemMark()), String.valueOf(e.getProblem()));
    } catch (YAMLException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  private Registration service(Node node) {
    if (!(node instanceof MappingNode mapping)) {
      throw invalid(node, "a service must be a mapping");
    }
    JsonObject fields = object(mapping);
    try {
      return Registration.of(ConsulJson.readRequest(fields, ServiceDefinitionJson.class), targets)
          .withToken(token(fields));
    } catch (HttpProblem | IllegalArgumentException e) {
      String what = String.valueOf(e.getMessage());
      throw invalid(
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
        throw invalid(entry.getKeyNode(), "duplicate key \"" + key(entry) + "\"");
      }
      object.add(key(entry), value(entry.getValueNode()));
    }
    return object;
  }

  private JsonElement value(Node node) {
    if (node.isTwoStepsConstruction()) { // SnakeYAML marks a cycle of aliases in this way.
      throw invalid(node, "a value must not contain an alias of itself");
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
        throw invalid(scalar, "\"" + text + "\" is ambiguous: write true or false, or quote it");
      }
      return new JsonPrimitive(Boolean.parseBoolean(text));
    } else if (scalar.getTag().equals(Tag.INT) || scalar.getTag().equals(Tag.FLOAT)) {
      try {
        return new JsonPrimitive(new BigDecimal(text));
      } catch (NumberFormatException e) {
        throw invalid(
            scalar, "\"" + text + "\" is not a decimal number: quote it to make it a string");
      }
    }
    return new JsonPrimitive(text);
  }

  private String key(NodeTuple entry) {
    if (entry.getKeyNode() instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw invalid(entry.getKeyNode(), "a key must be a string");
  }

  private IllegalArgumentException invalid(@Nullable Node node, String what) {
    return invalid(Optional.ofNullable(node).map(Node::getStartMark), what);
  }

  /** Lines and columns are reported starting at 1. */
  private IllegalArgumentException invalid(Optional<Mark> mark, String what) {
    String place = mark.map(m -> ":" + (m.getLine() + 1) + ":" + (m.getColumn() + 1)).orElse("");
    return new IllegalArgumentException(file + place + ": " + what);
  }

  /** Returns whether a message begins with the name of a field, as Consul spells it. */
  private static boolean startsWith(String sentence, String name) {
    return sentence
        .toLowerCase(Locale.ROOT)
        .startsWith(name.toLowerCase(Locale.ROOT).replace("_", "") + " ");
  }
}
