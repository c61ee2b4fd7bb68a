package io.paceline.sidecar.options;

import io.paceline.settings.Setting;
import io.paceline.settings.ValueType.Shape;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads an agent's options from a YAML mapping whose keys are the flag names without leading
 * dashes. A repeatable option takes a list; a key-value option such as {@code tag} also takes a
 * mapping.
 */
final class ConfigFile {
  private final YamlFile file;
  private final Predicate<String> isRead;

  private ConfigFile(Path file, Predicate<String> isRead) {
    this.file = new YamlFile(file);
    this.isRead = isRead;
  }

  /**
   * Returns the values in the file by their settings. A key without a value is left out.
   *
   * @throws IllegalArgumentException naming the file, line and column of an error
   */
  static Map<Setting<?>, List<String>> read(Path file) {
    return new ConfigFile(file, key -> true).options();
  }

  /** Returns the values of only these settings, and ignores all other keys and their errors. */
  static Map<Setting<?>, List<String>> read(Path file, List<Setting<?>> only) {
    return new ConfigFile(file, key -> only.stream().anyMatch(one -> one.name().equals(key)))
        .options();
  }

  private Map<Setting<?>, List<String>> options() {
    Node root = file.read("configuration file");
    if (root == null) {
      return Map.of();
    }
    if (!(root instanceof MappingNode mapping)) {
      throw file.invalid(root, "the file must be a mapping of options");
    }
    Map<Setting<?>, List<String>> options = new HashMap<>();
    for (NodeTuple entry : mapping.getValue()) {
      String key = scalar(entry.getKeyNode());
      if (!isRead.test(key)) {
        continue;
      }
      Setting<?> setting =
          AgentSettings.all().stream()
              .filter(one -> one.name().equals(key) && !one.equals(AgentSettings.CONFIG))
              .findFirst()
              .orElseThrow(() -> file.invalid(entry.getKeyNode(), "unknown key \"" + key + "\""));
      if (options.put(setting, values(setting, entry.getValueNode())) != null) {
        throw file.invalid(entry.getKeyNode(), "duplicate key \"" + key + "\"");
      }
    }
    options.values().removeIf(List::isEmpty);
    return options;
  }

  private List<String> values(Setting<?> setting, Node value) {
    String key = setting.name();
    if (value instanceof ScalarNode) {
      return value.getTag().equals(Tag.NULL) ? List.of() : List.of(scalar(value));
    }
    if (!setting.type().isRepeatable()) {
      throw file.invalid(value, "\"" + key + "\" takes one value");
    }
    List<String> values = new ArrayList<>();
    if (value instanceof SequenceNode list) {
      list.getValue().forEach(element -> values.add(scalar(element)));
    } else if (value instanceof MappingNode mapping && setting.type().shape() == Shape.PAIRS) {
      for (NodeTuple pair : mapping.getValue()) {
        values.add(scalar(pair.getKeyNode()) + "=" + scalar(pair.getValueNode()));
      }
    } else {
      throw file.invalid(value, "\"" + key + "\" takes a value, or a list");
    }
    return values;
  }

  private String scalar(Node node) {
    if (node instanceof ScalarNode text) {
      return text.getValue();
    }
    throw file.invalid(node, "expected a single value, not a list or a mapping");
  }
}
