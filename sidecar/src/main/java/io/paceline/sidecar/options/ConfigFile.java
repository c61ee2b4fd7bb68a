package io.paceline.sidecar.options;

import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.settings.ValueType;
import io.paceline.internal.settings.ValueType.Shape;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads an agent's options from a YAML mapping whose keys are the flag names without leading
 * dashes. A few options also have the name that Consul gives them. A repeatable option takes a
 * list; a key-value option such as {@code tag} also takes a mapping. The file may also define
 * services and checks, as a service file does.
 */
public final class ConfigFile {
  /** The keys that define services and checks, in this file or in a service file. */
  public static final List<String> DEFINITION_KEYS =
      List.of("service", "services", "check", "checks");

  private static final String DNS_SECTION = "dns_config";

  private static final Map<String, Setting<?>> CONSUL_NAMES =
      Map.of(
          "skip_leave_on_interrupt", AgentSettings.SKIP_LEAVE_ON_INTERRUPT,
          "leave_on_terminate", AgentSettings.LEAVE_ON_TERMINATE,
          "dns_config.allow_stale", Settings.DNS_ALLOW_STALE,
          "dns_config.max_stale", Settings.DNS_MAX_STALE);

  private static final Map<String, Setting<?>> KEYS = keys();

  /** The texts of an option, with the place that an error in them should name. */
  record Value(List<String> texts, SourceFile file, Node place) {
    IllegalArgumentException invalid(String problem) {
      return file.invalid(place, problem);
    }
  }

  private final Map<Setting<?>, Value> options = new HashMap<>();
  private final Map<Setting<?>, String> spellings = new HashMap<>();
  private final List<NodeTuple> definitions = new ArrayList<>();
  private final SourceFile file;
  private final Predicate<String> isRead;

  private ConfigFile(Path file, Predicate<String> isRead) {
    this.file = new SourceFile(file);
    this.isRead = isRead;
  }

  /**
   * Returns the values in the file, keyed by setting. A key without a value is left out, unless it
   * should name a file.
   *
   * @throws IllegalArgumentException if the file is invalid; the message gives the file, line and
   *     column
   */
  static Map<Setting<?>, Value> read(Path file) {
    ConfigFile config = new ConfigFile(file, _ -> true);
    Map<Setting<?>, Value> options = config.options();
    if (!config.definitions.isEmpty() && !Files.isRegularFile(file)) {
      throw config.file.invalid(
          config.definitions.getFirst().getKeyNode(),
          "services and checks must be in a regular file, because the agent rereads them");
    }
    return options;
  }

  /** Reads only the given settings. All other keys are ignored, even if they are invalid. */
  static Map<Setting<?>, Value> read(Path file, List<Setting<?>> only) {
    return new ConfigFile(file, key -> KEYS.containsKey(key) && only.contains(KEYS.get(key)))
        .options();
  }

  /**
   * Returns the part of the file that defines services and checks.
   *
   * @throws IllegalArgumentException as {@link #read(Path)} does, so that a misspelled key does not
   *     deregister the services
   */
  public static MappingNode definitions(Path file) {
    ConfigFile config = new ConfigFile(file, _ -> true);
    var _ = config.options();
    return new MappingNode(Tag.MAP, config.definitions, FlowStyle.AUTO);
  }

  private static Map<String, Setting<?>> keys() {
    Map<String, Setting<?>> keys = new HashMap<>(CONSUL_NAMES);
    AgentSettings.all().forEach(setting -> keys.put(setting.name(), setting));
    keys.remove(AgentSettings.CONFIG.name());
    return Map.copyOf(keys);
  }

  private Map<Setting<?>, Value> options() {
    Node root = file.read("configuration file");
    if (root == null || SourceFile.isNull(root)) {
      return options;
    }
    if (!(root instanceof MappingNode mapping)) {
      throw file.invalid(root, "the file must be a mapping of options");
    }
    addAll("", mapping);
    options.values().removeIf(value -> value.texts().isEmpty());
    return options;
  }

  private void addAll(String prefix, MappingNode mapping) {
    for (NodeTuple entry : mapping.getValue()) {
      String key = prefix + scalar(entry.getKeyNode());
      if (key.equals(DNS_SECTION) && entry.getValueNode() instanceof MappingNode section) {
        addAll(key + ".", section);
      } else if (DEFINITION_KEYS.contains(key)) {
        definitions.add(entry);
      } else if (isRead.test(key)) {
        add(key, entry);
      }
    }
  }

  private void add(String key, NodeTuple entry) {
    Node place = entry.getKeyNode();
    Node value = entry.getValueNode();
    Setting<?> setting = KEYS.get(key);
    if (setting != null) {
      String earlier = spellings.put(setting, key);
      if (earlier != null) {
        String alias = earlier.equals(key) ? "" : ": it is the same option as \"" + earlier + '"';
        throw file.invalid(place, "duplicate key \"" + key + '"' + alias);
      }
      options.put(setting, new Value(values(key, setting, value), file, value));
    } else if (!key.equals(DNS_SECTION)) {
      List<String> known = Stream.concat(KEYS.keySet().stream(), DEFINITION_KEYS.stream()).toList();
      if (!SourceFile.isAnchored(entry) || SimilarName.find(key, known).isPresent()) {
        throw file.invalid(place, SimilarName.unknownKey(key, known));
      }
    } else if (!value.getTag().equals(Tag.NULL)) {
      throw file.invalid(value, "\"" + key + "\" takes a mapping");
    }
  }

  private List<String> values(String key, Setting<?> setting, Node value) {
    // Without its key, token or certificate file, the agent would run unprotected.
    if (SourceFile.isBlank(value) && setting.type().equals(ValueType.FILE)) {
      throw file.invalid(value, "\"" + key + "\" has no value; name a file, or remove it");
    }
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
