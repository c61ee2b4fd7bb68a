package io.paceline.sidecar.options;

import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Parses YAML within the limits of {@link SourceFile}. An alias counts as much as the value that it
 * repeats, because nested aliases let a few hundred bytes stand for gigabytes.
 */
final class YamlParser {
  /** The size of a value, with its aliases expanded. */
  private record Size(int nodes, int characters, int depth) {}

  /** A collection that has not ended yet, with the totals at its start. */
  private static final class Open {
    final @Nullable String anchor;
    final int nodesBefore;
    final int charactersBefore;
    int depthInside;

    Open(@Nullable String anchor, int nodesBefore, int charactersBefore) {
      this.anchor = anchor;
      this.nodesBefore = nodesBefore;
      this.charactersBefore = charactersBefore;
    }
  }

  private final SourceFile file;
  private final String text;
  private final Deque<Open> open = new ArrayDeque<>();
  private final Map<String, Size> anchors = new HashMap<>();
  private int nodes;
  private int characters;

  YamlParser(SourceFile file, String text) {
    this.file = file;
    this.text = text;
  }

  /** Returns the root node, or null if the file has no document. */
  @Nullable Node parse() {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(Integer.MAX_VALUE); // measure() has the limits
    options.setMergeOnCompose(true);
    Yaml yaml = new Yaml(options);
    try {
      // Measure first, because composing copies the entries that a merge key refers to.
      yaml.parse(new StringReader(text)).forEach(this::measure);
      return onlyDocument(yaml.composeAll(new StringReader(text)));
    } catch (MarkedYAMLException e) {
      String context = e.getContext() == null ? "" : e.getContext() + ", ";
      // An editor shows this cause as an ordinary space.
      String hint = text.indexOf('\u00a0') < 0 ? "" : "; the file has a non-breaking space";
      throw file.invalidAt(e.getProblemMark(), context + e.getProblem() + hint);
    } catch (YAMLException e) {
      throw file.invalidAt(null, String.valueOf(e.getMessage()));
    }
  }

  /** Skips empty documents, which templates leave before and after a separator. */
  private @Nullable Node onlyDocument(Iterable<Node> documents) {
    Node only = null;
    for (Node document : documents) {
      if (SourceFile.isNull(document)) {
        continue;
      }
      if (only != null) {
        throw file.invalid(
            document, "a second document follows \"---\"; merge the two, or use two files");
      }
      only = document;
    }
    return only;
  }

  private void measure(Event event) {
    Mark at = event.getStartMark();
    if (event instanceof ScalarEvent scalar) {
      // Text that is copied from a web page looks indented, but its keys are at the top level.
      if (scalar.isPlain() && scalar.getValue().startsWith("\u00a0")) {
        throw file.invalidAt(at, "this is a non-breaking space; replace it with an ordinary one");
      }
      Size size = new Size(1, scalar.getValue().length(), 0);
      add(size, at);
      complete(scalar.getAnchor(), size);
    } else if (event instanceof AliasEvent alias) {
      Size size = anchors.get(alias.getAnchor());
      if (size == null) {
        throw file.invalidAt(
            at, "this alias has no earlier anchor; if it is text, put it in quotes");
      }
      add(size, at);
      complete(null, size);
    } else if (event instanceof CollectionStartEvent start) {
      Open collection = new Open(start.getAnchor(), nodes, characters);
      anchors.remove(collection.anchor); // an alias inside of it would never end
      add(new Size(1, 0, 0), at);
      open.push(collection);
    } else if (event instanceof CollectionEndEvent) {
      Open ended = open.pop();
      complete(
          ended.anchor,
          new Size(
              nodes - ended.nodesBefore, characters - ended.charactersBefore, ended.depthInside));
    }
  }

  private void add(Size size, Mark at) {
    nodes += size.nodes;
    characters += size.characters;
    file.requireNodeCount(nodes, at);
    file.requireDepth(open.size() + size.depth, at);
    if (characters > SourceFile.MAX_BYTES) {
      throw file.invalidAt(
          at, "with its aliases, the file has more than " + SourceFile.MAX_BYTES + " characters");
    }
  }

  private void complete(@Nullable String anchor, Size size) {
    // If a value inside has the same anchor, that one is more recent, but this one is larger.
    if (anchor != null) {
      anchors.put(anchor, size);
    }
    Open parent = open.peek();
    if (parent != null) {
      parent.depthInside = Math.max(parent.depthInside, size.depth + 1);
    }
  }
}
