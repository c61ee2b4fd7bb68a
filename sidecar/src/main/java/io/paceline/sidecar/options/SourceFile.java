package io.paceline.sidecar.options;

import io.paceline.common.internal.files.FileProblem;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A YAML, JSON or HCL file, parsed into a node tree so that errors can include line and column
 * numbers. The file size, the number of nodes and the nesting depth are limited, and nodes are
 * never deserialized into objects.
 */
public final class SourceFile {
  /** Matches the names of files in Consul's formats. */
  private static final Pattern OF_CONSUL = Pattern.compile(".*\\.(json|hcl)");

  private static final int MAX_BYTES = 1 << 20;
  static final int MAX_NESTING = 16;

  /** The maximum number of keys and values. A node takes about 200 bytes, however short it is. */
  private static final int MAX_NODES = 100_000;

  private final Path path;

  public SourceFile(Path path) {
    this.path = path;
  }

  /**
   * Returns the root node, or null if a YAML file is empty.
   *
   * @param kind a description of the file for error messages, such as "configuration file"
   * @throws IllegalArgumentException if the file cannot be read or parsed
   */
  public @Nullable Node read(String kind) {
    try {
      return OF_CONSUL.matcher(path.toString()).matches()
          ? new HclParser(this, text()).parse()
          : parseYaml(text());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not read " + kind + " " + path + ": " + FileProblem.describe(path, e), e);
    } catch (MarkedYAMLException e) {
      throw invalidAt(e.getProblemMark(), String.valueOf(e.getProblem()));
    } catch (YAMLException e) {
      throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
    }
  }

  private @Nullable Node parseYaml(String text) {
    LoaderOptions limits = new LoaderOptions();
    limits.setNestingDepthLimit(MAX_NESTING);
    Yaml yaml = new Yaml(limits);
    int nodes = 0;
    for (Event event : yaml.parse(new StringReader(text))) {
      if (event instanceof AliasEvent) {
        // Nested aliases let a few hundred bytes stand for gigabytes.
        throw invalidAt(event.getStartMark(), "aliases are not supported; repeat the value");
      } else if (event instanceof NodeEvent) {
        requireNodeCount(++nodes, event.getStartMark());
      }
    }
    return yaml.compose(new StringReader(text));
  }

  void requireNodeCount(int nodes, Mark at) {
    if (nodes > MAX_NODES) {
      throw invalidAt(at, "the file has more than " + MAX_NODES + " keys and values");
    }
  }

  private String text() throws IOException {
    if (Files.size(path) > MAX_BYTES) {
      throw new IllegalArgumentException(path + " exceeds " + MAX_BYTES + " bytes");
    }
    // Decode leniently, because Consul tolerates invalid UTF-8, such as a comment in Latin-1.
    return StandardCharsets.UTF_8.decode(ByteBuffer.wrap(Files.readAllBytes(path))).toString();
  }

  /**
   * Lists the matching files in a directory, sorted by name. As in Consul, the path may also be a
   * single file.
   *
   * @param kind a description of the directory for error messages
   */
  public static List<Path> list(String kind, Path directory, Pattern names) {
    Predicate<Path> matches =
        file ->
            names.matcher(String.valueOf(file.getFileName())).matches()
                && Files.isRegularFile(file);
    try (Stream<Path> entries =
        matches.test(directory) ? Stream.of(directory) : Files.list(directory)) {
      return entries.filter(matches).sorted().toList();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not read " + kind + " " + directory + ": " + FileProblem.describe(directory, e),
          e);
    }
  }

  /** Returns the elements of a list, or the node itself if it is not a list. Nulls are left out. */
  public static List<Node> elements(Node node) {
    List<Node> all = node instanceof SequenceNode list ? list.getValue() : List.of(node);
    return all.stream().filter(element -> !element.getTag().equals(Tag.NULL)).toList();
  }

  /** Returns the key of an entry in a mapping. */
  public String key(NodeTuple entry) {
    if (entry.getKeyNode() instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw invalid(entry.getKeyNode(), "a key must be a string");
  }

  /**
   * Creates an exception whose message includes the file path and, if a node is given, its line and
   * column.
   */
  public IllegalArgumentException invalid(@Nullable Node node, String problem) {
    return invalidAt(node == null ? null : node.getStartMark(), problem);
  }

  IllegalArgumentException invalidAt(@Nullable Mark mark, String problem) {
    return new IllegalArgumentException(location(mark) + ": " + problem);
  }

  /** Returns {@code FILE:LINE:COLUMN}, or only the file if there is no mark. */
  public String location(@Nullable Mark mark) {
    return path + (mark == null ? "" : ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1));
  }
}
