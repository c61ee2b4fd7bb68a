package io.paceline.sidecar.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.paceline.consul.internal.json.GoDuration;
import io.paceline.consul.internal.json.RequestField;
import io.paceline.consul.internal.json.Shape;
import io.paceline.sidecar.options.SourceFile;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Turns a block of a service file into the JSON of an HTTP registration. The type of a field
 * decides how its value is read, not the quotes or brackets around it: {@code port: "80"} is a
 * number, {@code version: 1.10} is the text as typed, and {@code tags: v1} is a list. As in Consul,
 * a list of one element also stands for that element. Errors give the line of the value.
 */
final class FieldReader {
  private final SourceFile file;

  FieldReader(SourceFile file) {
    this.file = file;
  }

  /** Reads the fields of a request record, except those whose keys the caller reads itself. */
  JsonObject record(MappingNode block, Class<?> type, Predicate<String> isOmitted) {
    JsonObject json = new JsonObject();
    Set<String> seen = new HashSet<>();
    for (NodeTuple entry : block.getValue()) {
      String key = file.key(entry);
      if (isOmitted.test(key)) {
        continue;
      }
      Optional<RequestField> field = RequestField.of(type, key);
      if (!seen.add(field.map(RequestField::name).orElse(key))) {
        throw duplicate(entry);
      }
      Node value = entry.getValueNode();
      if (SourceFile.isBlank(value) && field.isPresent() && isNumber(field.get().shape().type())) {
        throw file.invalid(entry.getKeyNode(), key + " has no value; give a number, or remove it");
      }
      json.add(
          key,
          field.isPresent() && !SourceFile.isNull(value)
              ? field(key, value, field.get().shape())
              : untyped(value));
    }
    return json;
  }

  /** Reads a list of strings, such as the arguments of a script. */
  List<String> strings(String name, Node node) {
    return SourceFile.isNull(node)
        ? List.of()
        : elements(name, node).stream().map(element -> text(name, element)).toList();
  }

  private JsonElement field(String name, Node node, Shape shape) {
    if (shape.type() == List.class
        && node instanceof ScalarNode scalar
        && scalar.getValue().contains(",")) {
      throw file.invalid(
          node, name + " has a comma, which is ambiguous: write [a, b] or [\"a,b\"]");
    }
    return value(name, node, shape);
  }

  private JsonElement value(String name, Node node, Shape shape) {
    Class<?> type = shape.type();
    if (type == List.class) {
      JsonArray list = new JsonArray();
      elements(name, node).forEach(element -> list.add(value(name, element, shape.element())));
      return list;
    } else if (type == Map.class) {
      return map(name, mapping(name, node), shape.element());
    } else if (type.isRecord()) {
      return record(mapping(name, node), type, _ -> false);
    } else if (isNumber(type)) {
      return integer(name, scalar(name, node));
    } else if (type == boolean.class || type == Boolean.class) {
      return bool(name, scalar(name, node));
    } else if (type == Duration.class) {
      return duration(name, scalar(name, node));
    } else if (type == String.class) {
      return new JsonPrimitive(text(name, node));
    }
    throw new IllegalStateException("files have no reader for the type of " + name);
  }

  private static boolean isNumber(Class<?> type) {
    return type == int.class || type == Integer.class;
  }

  private List<Node> elements(String name, Node node) {
    if (!(node instanceof SequenceNode list)) {
      return node instanceof ScalarNode scalar && scalar.getValue().isEmpty()
          ? List.of()
          : List.of(node);
    }
    for (Node element : list.getValue()) {
      if (SourceFile.isNull(element)) {
        throw ambiguous(name, element);
      }
    }
    return list.getValue();
  }

  private JsonObject map(String name, MappingNode mapping, Shape shape) {
    JsonObject map = new JsonObject();
    for (NodeTuple entry : mapping.getValue()) {
      String key = file.key(entry);
      if (map.has(key)) {
        throw duplicate(entry);
      }
      map.add(key, value(name + "." + key, entry.getValueNode(), shape));
    }
    return map;
  }

  private String text(String name, Node node) {
    ScalarNode scalar = scalar(name, node);
    boolean isNull = SourceFile.isNull(scalar);
    // YAML 1.1 gives these words a meaning that few writers of a text expect.
    if ((isNull || scalar.getTag().equals(Tag.BOOL))
        && scalar.getValue().matches("(?i)yes|no|on|off|~")) {
      throw ambiguous(name, scalar);
    }
    return isNull ? "" : scalar.getValue();
  }

  private JsonPrimitive integer(String name, ScalarNode scalar) {
    try {
      return new JsonPrimitive(SourceFile.number(scalar).intValueExact());
    } catch (NumberFormatException | ArithmeticException _) {
      throw mustBe(name, "a whole number", scalar);
    }
  }

  private JsonPrimitive bool(String name, ScalarNode scalar) {
    if (!scalar.getValue().matches("(?i)true|false")) {
      throw mustBe(name, "true or false", scalar);
    }
    return new JsonPrimitive(Boolean.parseBoolean(scalar.getValue()));
  }

  /** Unlike a request, a file cannot give nanoseconds: a writer of {@code 10} means seconds. */
  private JsonPrimitive duration(String name, ScalarNode scalar) {
    String text = scalar.getValue();
    if (!text.isEmpty() && GoDuration.parseSigned(text).isEmpty()) {
      throw mustBe(name, "a duration with a unit, such as 10s or 5m", scalar);
    }
    return new JsonPrimitive(text);
  }

  /** Reads a field that the request does not bind, so that the request can refuse or ignore it. */
  private JsonElement untyped(Node node) {
    Node only = unwrapped(node);
    if (only instanceof MappingNode mapping) {
      JsonObject object = new JsonObject();
      mapping
          .getValue()
          .forEach(entry -> object.add(file.key(entry), untyped(entry.getValueNode())));
      return object;
    } else if (only instanceof SequenceNode list) {
      JsonArray array = new JsonArray();
      list.getValue().forEach(element -> array.add(untyped(element)));
      return array;
    }
    String text = ((ScalarNode) only).getValue();
    if (SourceFile.isNull(only)) {
      return JsonNull.INSTANCE;
    } else if (only.getTag().equals(Tag.BOOL)) {
      return new JsonPrimitive(!text.equalsIgnoreCase("false"));
    }
    return text.equals("0") ? new JsonPrimitive(BigDecimal.ZERO) : new JsonPrimitive(text);
  }

  private MappingNode mapping(String name, Node node) {
    if (unwrapped(node) instanceof MappingNode mapping) {
      return mapping;
    }
    throw file.invalid(node, name + " must be one mapping of keys to values");
  }

  private ScalarNode scalar(String name, Node node) {
    if (unwrapped(node) instanceof ScalarNode scalar) {
      return scalar;
    }
    throw file.invalid(node, name + " must be a single value; if it is text, put it in quotes");
  }

  private static Node unwrapped(Node node) {
    return node instanceof SequenceNode list && list.getValue().size() == 1
        ? list.getValue().getFirst()
        : node;
  }

  IllegalArgumentException duplicate(NodeTuple entry) {
    return file.invalid(
        entry.getKeyNode(), "duplicate key \"" + file.key(entry) + "\"; remove one of the two");
  }

  private IllegalArgumentException ambiguous(String name, Node node) {
    return file.invalid(
        node,
        "\"%s\" is ambiguous in %s: put it in quotes, or remove it"
            .formatted(scalar(name, node).getValue(), name));
  }

  private IllegalArgumentException mustBe(String name, String form, ScalarNode scalar) {
    return file.invalid(
        scalar, "%s must be %s, not \"%s\"".formatted(name, form, scalar.getValue()));
  }
}
