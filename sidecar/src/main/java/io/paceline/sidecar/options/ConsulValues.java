package io.paceline.sidecar.options;

import io.paceline.settings.Setting;
import io.paceline.sidecar.options.ConsulKeys.Row;
import io.paceline.sidecar.options.ConsulKeys.Use;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * The values of Consul's configuration keys, merged from several files as in Consul. Lists are
 * concatenated. For any other key, the last file that sets it wins. Not thread-safe.
 */
final class ConsulValues {
  /** Describes how a configured key is handled. It omits the value, which may be a secret. */
  record Finding(String key, Use use, String note) {}

  /** The values, keyed by dotted path. Each entry of a map is stored under its own path. */
  private final Map<String, List<String>> values = new TreeMap<>();

  /**
   * Reads a Consul configuration directory.
   *
   * @throws IllegalArgumentException if a file is invalid; the message gives the file, line and
   *     column
   */
  static ConsulValues read(Path directory) {
    ConsulValues all = new ConsulValues();
    for (Path path :
        SourceFile.list("Consul's configuration directory", directory, SourceFile.OF_CONSUL)) {
      SourceFile file = new SourceFile(path);
      if (file.read("Consul's configuration file") instanceof MappingNode root) {
        all.addMembers(file, "", root);
      }
    }
    return all;
  }

  private void addMembers(SourceFile file, String section, MappingNode members) {
    boolean isMap = ConsulKeys.find(section).filter(Row::isMap).isPresent();
    for (NodeTuple member : members.getValue()) {
      String name = file.key(member);
      String key =
          (section.isEmpty() ? "" : section + ".") + (isMap ? name : name.toLowerCase(Locale.ROOT));
      if (!ConsulKeys.contains(key)) {
        throw file.invalid(
            member.getKeyNode(), SimilarName.unknownKey(key, ConsulKeys.BY_KEY.keySet()));
      } else if (ConsulKeys.DEFINITIONS.contains(key)) {
        values.put(key, List.of());
      } else {
        add(file, key, member.getValueNode());
      }
    }
  }

  /**
   * Adds a key or a section. As in Consul, a single-element list is accepted in place of a single
   * value.
   */
  void add(SourceFile file, String key, Node node) {
    Optional<Row> row = ConsulKeys.find(key);
    boolean takesValue =
        row.isPresent()
            && !ConsulKeys.isSection(key)
            && !(row.get().isMap() && row.get().keys().contains(key));
    if (takesValue && node instanceof SequenceNode list && list.getValue().isEmpty()) {
      values.putIfAbsent(key, new ArrayList<>());
    }
    for (Node element : SourceFile.elements(node)) {
      if (element instanceof MappingNode members && !element.isTwoStepsConstruction()) {
        addMembers(file, key, members);
      } else if (takesValue && element instanceof ScalarNode scalar) {
        if (node instanceof ScalarNode) {
          values.remove(key);
        }
        values.computeIfAbsent(key, unused -> new ArrayList<>()).add(scalar.getValue());
      } else {
        throw file.invalid(
            element, '"' + key + "\" takes " + (takesValue ? "a value" : "a mapping"));
      }
    }
  }

  /** Copies the defaults for all keys that are not set here. */
  void inherit(ConsulValues defaults) {
    defaults.values.forEach(values::putIfAbsent);
  }

  /** Returns the non-empty elements of the list under the given key. */
  List<String> list(String key) {
    return values.getOrDefault(key, List.of()).stream().filter(text -> !text.isEmpty()).toList();
  }

  /** Returns the value of the first key that is set. */
  Optional<String> text(String... keys) {
    return Stream.of(keys)
        .flatMap(key -> list(key).stream().reduce((a, b) -> b).stream())
        .findFirst();
  }

  /** Like {@link #text}, but parses the value as a boolean. */
  boolean flag(boolean byDefault, String... keys) {
    String text = text(keys).orElse(Boolean.toString(byDefault));
    if (!text.matches("true|false")) {
      throw new IllegalArgumentException(keys[keys.length - 1] + " must be true or false");
    }
    return text.equals("true");
  }

  /** Returns whether this configuration requires TLS for connections to the Consul servers. */
  boolean requiresTls() {
    return flag(false, "auto_encrypt.tls")
        || Stream.of("verify_outgoing", "verify_server_hostname")
            .anyMatch(key -> flag(false, "tls.internal_rpc." + key, "tls.defaults." + key, key));
  }

  /** Returns a mutable copy of the map under the given key. */
  Map<String, String> map(String key) {
    Map<String, String> entries = new TreeMap<>();
    values.keySet().stream()
        .filter(entry -> entry.startsWith(key + "."))
        .forEach(entry -> entries.put(entry.substring(key.length() + 1), text(entry).orElse("")));
    return entries;
  }

  /**
   * Describes how each configured key is handled. {@code given} contains the explicitly set
   * options, which override Consul's keys.
   */
  List<Finding> findings(Set<Setting<?>> given) {
    return values.keySet().stream().map(key -> finding(key, given)).toList();
  }

  private Finding finding(String key, Set<Setting<?>> given) {
    Row row = ConsulKeys.find(key).orElseThrow();
    Setting<?> setting = row.setting();
    if (setting != null && given.contains(setting)) {
      return new Finding(key, Use.IRRELEVANT, "overridden by " + setting.flag());
    }
    boolean isUnsupported = row.use() == Use.UNSUPPORTED || row.use() == Use.REFUSED;
    return isUnsupported && list(key).stream().allMatch(text -> text.matches(row.harmless()))
        ? new Finding(key, Use.IRRELEVANT, "this value does not enable an unsupported feature")
        : new Finding(key, row.use(), row.description());
  }
}
