package io.paceline.sidecar.options;

import io.paceline.files.FileProblem;
import io.paceline.settings.Setting;
import io.paceline.settings.ValueType.Shape;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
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
 * Reads an agent's options from a YAML mapping whose keys are the flag names without leading
 * dashes. A repeatable option takes a list; a key-value option such as {@code tag} also takes a
 * mapping. Aliases cannot exhaust memory, because the file size is limited and no objects are
 * constructed. Every error has a line and a column.
 */
final class ConfigFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final int NESTING_MAX = 8;

  private final Path file;

  private final Predicate<String> isRead;

  private ConfigFile(Path file, Predicate<String> isRead) {
    this.file = file;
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
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw new IllegalArgumentException(file + " exceeds " + BYTES_MAX + " bytes");
      }
      return options(Files.readString(file, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not read configuration file " + file + ": " + FileProblem.describe(file, e), e);
    }
  }

  private Map<Setting<?>, List<String>> options(String text) {
    LoaderOptions limits = new LoaderOptions();
    limits.setNestingDepthLimit(NESTING_MAX);
    Node root = compose(text, limits);
    if (root == null) {
      return Map.of();
    }
    if (!(root instanceof MappingNode mapping)) {
      throw invalid(root, "the file must be a mapping of options");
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
              .orElseThrow(() -> invalid(entry.getKeyNode(), "unknown key \"" + key + "\""));
      if (options.put(setting, values(setting, entry.getValueNode())) != null) {
        throw invalid(entry.getKeyNode(), "duplicate key \"" + key + "\"");
      }
    }
    options.values().removeIf(List::isEmpty);
    return options;
  }

  private @Nullable Node compose(String text, LoaderOptions limits) {
    try {
      return new Yaml(limits).compose(new StringReader(text));
    } catch (MarkedYAMLException e) {
      throw invalid(Optional.ofNullable(e.getProblemMark()), String.valueOf(e.getProblem()));
    } catch (YAMLException e) {
      throw new IllegalArgumentException(file + ": the file is not valid YAML", e);
    }
  }

  private List<String> values(Setting<?> setting, Node value) {
    String key = setting.name();
    if (value instanceof ScalarNode) {
      return value.getTag().equals(Tag.NULL) ? List.of() : List.of(scalar(value));
    }
    if (!setting.type().isRepeatable()) {
      throw invalid(value, "\"" + key + "\" takes one value");
    }
    List<String> values = new ArrayList<>();
    if (value instanceof SequenceNode list) {
      list.getValue().forEach(element -> values.add(scalar(element)));
    } else if (value instanceof MappingNode mapping && setting.type().shape() == Shape.PAIRS) {
      for (NodeTuple pair : mapping.getValue()) {
        values.add(scalar(pair.getKeyNode()) + "=" + scalar(pair.getValueNode()));
      }
    } else {
      throw invalid(value, "\"" + key + "\" takes a value, or a list");
    }
    return values;
  }

  private String scalar(Node node) {
    if (node instanceof ScalarNode text) {
      return text.getValue();
    }
    throw invalid(node, "expected a single value, not a list or a mapping");
  }

  private IllegalArgumentException invalid(Node node, String what) {
    return invalid(Optional.ofNullable(node.getStartMark()), what);
  }

  /** Lines and columns are reported starting at 1. */
  private IllegalArgumentException invalid(Optional<Mark> mark, String what) {
    String place = mark.map(m -> ":" + (m.getLine() + 1) + ":" + (m.getColumn() + 1)).orElse("");
    return new IllegalArgumentException(file + place + ": " + what);
  }
}
