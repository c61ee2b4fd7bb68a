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
 * dashes, or {@linkplain ConsulKeys Consul's names}. A repeatable option takes a list; a key-value
 * option such as {@code tag} also takes a mapping.
 */
final class ConfigFile {
  private static final Map<String, Setting<?>> KEYS = keys();

  private final Map<Setting<?>, List<String>> options = new HashMap<>();
  private final Map<Setting<?>, String> spellings = new HashMap<>();
  private final SourceFile file;
  private final Predicate<String> isRead;
  private final ConsulValues consul;

  private ConfigFile(Path file, Predicate<String> isRead, ConsulValues consul) {
    this.consul = consul;
    this.file = new SourceFile(file);
    this.isRead = isRead;
  }

  /**
   * Returns the values in the file, keyed by setting. A key without a value is left out.
   *
   * @param consul receives the Consul keys that are not simple aliases of a setting
   * @throws IllegalArgumentException if the file is invalid; the message gives the file, line and
   *     column
   */
  static Map<Setting<?>, List<String>> read(Path file, ConsulValues consul) {
    return new ConfigFile(file, key -> true, consul).options();
  }

  /** Reads only the given settings. All other keys are ignored, even if they are invalid. */
  static Map<Setting<?>, List<String>> read(Path file, List<Setting<?>> only) {
    return new ConfigFile(
            file, key -> KEYS.containsKey(key) && only.contains(KEYS.get(key)), new ConsulValues())
        .options();
  }

  private static Map<String, Setting<?>> keys() {
    Map<String, Setting<?>> keys = new HashMap<>();
    for (ConsulKeys.Row row : ConsulKeys.ROWS) {
      if (row.use() == ConsulKeys.Use.COPIED && row.setting() != null) {
        keys.put(row.keys().get(0), row.setting());
      }
    }
    AgentSettings.all().forEach(setting -> keys.put(setting.name(), setting));
    keys.remove(AgentSettings.CONFIG.name());
    return Map.copyOf(keys);
  }

  private Map<Setting<?>, List<String>> options() {
    Node root = file.read("configuration file");
    if (root == null) {
      return Map.of();
    }
    if (!(root instanceof MappingNode mapping)) {
      throw file.invalid(root, "the file must be a mapping of options");
    }
    addAll("", mapping);
    options.values().removeIf(List::isEmpty);
    return options;
  }

  private void addAll(String prefix, MappingNode mapping) {
    for (NodeTuple entry : mapping.getValue()) {
      String key = prefix + scalar(entry.getKeyNode());
      if (ConsulKeys.isSection(key) && entry.getValueNode() instanceof MappingNode section) {
        addAll(key + ".", section);
      } else if (isRead.test(key)) {
        add(key, entry.getKeyNode(), entry.getValueNode());
      }
    }
  }

  private void add(String key, Node place, Node value) {
    Setting<?> setting = KEYS.get(key);
    if (setting != null) {
      String earlier = spellings.put(setting, key);
      if (earlier != null) {
        String alias = earlier.equals(key) ? "" : ": it is the same option as \"" + earlier + '"';
        throw file.invalid(place, "duplicate key \"" + key + '"' + alias);
      }
      options.put(setting, values(key, setting, value));
    } else if (isOfConsul(key)) {
      consul.add(file, key, value);
    } else {
      throw file.invalid(place, SimilarName.unknownKey(key, KEYS.keySet()));
    }
  }

  /**
   * Returns whether this Consul key is also accepted in our configuration file. {@code data_dir} is
   * excluded, so that copying a Consul configuration cannot make us write to Consul's directory.
   */
  private static boolean isOfConsul(String key) {
    return ConsulKeys.isSection(key)
        || (ConsulKeys.find(key).filter(row -> row.use() != ConsulKeys.Use.IRRELEVANT).isPresent()
            && !ConsulKeys.DEFINITIONS.contains(key)
            && !key.equals("data_dir"));
  }

  private List<String> values(String key, Setting<?> setting, Node value) {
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
