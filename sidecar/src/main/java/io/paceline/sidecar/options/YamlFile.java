package io.paceline.sidecar.options;

import io.paceline.common.files.FileProblem;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;

/**
 * A YAML or JSON file, read as a tree of nodes so that an error can name its line and column. The
 * size and the depth are limited, and no objects are constructed.
 */
public final class YamlFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final int NESTING_MAX = 16;

  private final Path path;

  public YamlFile(Path path) {
    this.path = path;
  }

  /**
   * Returns the root node, or null if the file is empty.
   *
   * @param kind what an error calls the file, such as "configuration file"
   * @throws IllegalArgumentException if the file cannot be read or parsed
   */
  public @Nullable Node read(String kind) {
    LoaderOptions limits = new LoaderOptions();
    limits.setNestingDepthLimit(NESTING_MAX);
    try {
      return new Yaml(limits).compose(new StringReader(text()));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not read " + kind + " " + path + ": " + FileProblem.describe(path, e), e);
    } catch (MarkedYAMLException e) {
      throw invalidAt(e.getProblemMark(), String.valueOf(e.getProblem()));
    } catch (YAMLException e) {
      throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
    }
  }

  private String text() throws IOException {
    if (Files.size(path) > BYTES_MAX) {
      throw new IllegalArgumentException(path + " exceeds " + BYTES_MAX + " bytes");
    }
    String text = Files.readString(path);
    // JSON is a subset of YAML, except that it may be indented with tabs.
    return path.toString().endsWith(".json") ? text.replace('\t', ' ') : text;
  }

  /** Returns an error that names this file, and the line and column of the node if there is one. */
  public IllegalArgumentException invalid(@Nullable Node node, String problem) {
    return invalidAt(node == null ? null : node.getStartMark(), problem);
  }

  private IllegalArgumentException invalidAt(@Nullable Mark mark, String problem) {
    String place = mark == null ? "" : ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1);
    return new IllegalArgumentException(path + place + ": " + problem);
  }
}
