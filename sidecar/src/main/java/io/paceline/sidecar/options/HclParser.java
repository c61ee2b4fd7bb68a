package io.paceline.sidecar.options;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Parses HCL 1, Consul's configuration language, in either its native or JSON syntax. HCL 1 has no
 * expressions, so nothing is evaluated. The result is the same node tree that an equivalent YAML
 * file would produce. Error messages never quote the input, because it may contain secrets.
 */
final class HclParser {
  /** Marks a number that is not decimal. Like any other number, it keeps its spelling. */
  static final Tag HEX_OR_OCTAL_TAG = new Tag("!hex-or-octal");

  private static final Pattern SPACE =
      Pattern.compile("[\\s\\uFEFF]+|(#|//)[^\n]*|(?s)/\\*.*?\\*/");
  private static final Pattern NAME = Pattern.compile("[\\p{L}_][\\p{L}\\p{Nd}_.-]*");
  private static final Pattern KEYWORD = Pattern.compile("(true|false|null)\\b");
  private static final Pattern HEX_OR_OCTAL =
      Pattern.compile("-?0([xX]\\p{XDigit}{1,15}|[0-7]{1,20})\\b");
  private static final Pattern DECIMAL =
      Pattern.compile("-?(\\d{1,40}(\\.\\d{0,40})?|\\.\\d{1,40})([eE][-+]?\\d{1,2})?(?![\\d.eE])");
  private static final Pattern HEREDOC = Pattern.compile("(?ms)<<(-?)(\\w+)\n(.*?)^([ \t]*)\\2$");
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\([abfnrtv\\\\\"/]|[0-7]{3}|x\\p{XDigit}{2}|u\\p{XDigit}{4}|U000\\p{XDigit}{5})");

  private final SourceFile file;
  private final String text;
  private final Matcher token;
  private boolean isJson;
  private int position;
  private int line;
  private int lineStart;
  private int nodes;

  HclParser(SourceFile file, String text) {
    this.file = file;
    this.text = text.replaceAll("\r\n?", "\n");
    token = SPACE.matcher(this.text);
  }

  /** Returns the file's top-level object. As in Consul, an HCL file may also contain JSON. */
  Node parse() {
    isJson = peek() == '{';
    Node root = isJson ? value(0) : members(startNode(), 0);
    if (peek() >= 0) {
      throw expected("the end of the file");
    }
    return root;
  }

  private Node members(Mark start, int depth) {
    List<NodeTuple> members = new ArrayList<>();
    Map<String, Integer> collections = new HashMap<>();
    while (peek() >= 0 && peek() != '}') {
      ScalarNode key = key();
      Node value = accept(isJson ? ':' : '=') ? value(depth + 1) : block(depth + 1);
      // In HCL, repeated blocks and lists add up. Any other duplicate is left to the reader.
      Integer earlier =
          isJson || value instanceof ScalarNode
              ? null
              : collections.putIfAbsent(key.getValue(), members.size());
      if (earlier == null) {
        members.add(new NodeTuple(key, value));
      } else {
        members.set(earlier, concatenated(members.get(earlier), value));
      }
      if (!accept(',') && isJson) {
        break;
      }
    }
    return mapping(start, members);
  }

  private static NodeTuple concatenated(NodeTuple first, Node more) {
    // Append in place, because copying the list for each repetition would take quadratic time.
    Node earlier = first.getValueNode();
    SequenceNode all =
        earlier instanceof SequenceNode list
            ? list
            : sequence(earlier.getStartMark(), new ArrayList<>(SourceFile.elements(earlier)));
    all.getValue().addAll(more instanceof SequenceNode list ? list.getValue() : List.of(more));
    return new NodeTuple(first.getKeyNode(), all);
  }

  /** Parses the labels and the body of a block. Each label adds a level of nesting. */
  private Node block(int depth) {
    file.requireDepth(depth, here());
    if (isJson) {
      throw expected("':'");
    }
    if (peek() == '{') {
      return value(depth);
    }
    if (peek() != '"' && !Character.isLetter(peek())) {
      throw expected("'=' or '{'");
    }
    return mapping(startNode(), List.of(new NodeTuple(key(), block(depth + 1))));
  }

  private ScalarNode key() {
    Mark start = startNode();
    if (accept('"')) {
      return scalar(start, Tag.STR, string());
    } else if (accept(NAME)) {
      return scalar(start, Tag.STR, token.group());
    }
    throw expected("a key");
  }

  private Node value(int depth) {
    Mark start = startNode();
    file.requireDepth(depth, start);
    if (accept('{')) {
      return closed(members(start, depth), '}');
    } else if (accept('[')) {
      List<Node> elements = new ArrayList<>();
      for (boolean more = true; more && peek() != ']'; more = accept(',')) {
        elements.add(value(depth + 1));
      }
      return closed(sequence(start, elements), ']');
    } else if (accept('"')) {
      return scalar(start, Tag.STR, string());
    } else if (accept(HEREDOC)) {
      String indent = token.group(1).isEmpty() ? "" : token.group(4);
      boolean indented = token.group(3).lines().allMatch(textLine -> textLine.startsWith(indent));
      return scalar(
          start, Tag.STR, token.group(3).replaceAll(indented ? "(?m)^" + indent : "", ""));
    } else if (accept(KEYWORD)) {
      return scalar(start, token.group().equals("null") ? Tag.NULL : Tag.BOOL, token.group());
    } else if (accept(HEX_OR_OCTAL)) {
      return scalar(start, HEX_OR_OCTAL_TAG, token.group());
    } else if (accept(DECIMAL)) {
      return scalar(start, Tag.FLOAT, token.group());
    }
    throw expected("a value; a string needs double quotes");
  }

  private Node closed(Node node, char bracket) {
    if (!accept(bracket)) {
      throw expected("',' or '" + bracket + "'");
    }
    return node;
  }

  /**
   * Parses a string after its opening quote. As in HCL, interpolations are copied verbatim,
   * including any nested quotes.
   */
  private String string() {
    StringBuilder value = new StringBuilder();
    int braces = 0;
    while (position < text.length() && (braces > 0 || text.charAt(position) != '\n')) {
      char c = text.charAt(position);
      if (c == '\\' && braces == 0) {
        value.appendCodePoint(escape());
        continue;
      }
      if (c == '{' && !isJson && (braces > 0 || text.charAt(position - 1) == '$')) {
        braces++;
      } else if (c == '}' && braces > 0) {
        braces--;
      }
      advanceTo(position + 1);
      if (c == '"' && braces == 0) {
        return value.toString();
      }
      value.append(c);
    }
    throw expected("a closing quote");
  }

  private int escape() {
    if (!accept(ESCAPE)) {
      throw expected("a valid escape sequence");
    }
    String code = token.group(1);
    if (code.length() == 1) {
      return "\007\b\f\n\r\t\013\\\"/".charAt("abfnrtv\\\"/".indexOf(code));
    }
    return Character.isDigit(code.charAt(0))
        ? Integer.parseInt(code, 8)
        : Integer.parseInt(code.substring(1), 16);
  }

  /** Skips whitespace and comments, and returns the next character, or -1 at the end. */
  private int peek() {
    while (accept(SPACE)) {
      // Each match is one comment or one run of whitespace.
    }
    return position < text.length() ? text.charAt(position) : -1;
  }

  private boolean accept(char wanted) {
    boolean found = peek() == wanted;
    advanceTo(found ? position + 1 : position);
    return found;
  }

  private boolean accept(Pattern wanted) {
    boolean found = token.usePattern(wanted).region(position, text.length()).lookingAt();
    advanceTo(found ? token.end() : position);
    return found;
  }

  private void advanceTo(int end) {
    for (; position < end; position++) {
      if (text.charAt(position) == '\n') {
        line++;
        lineStart = position + 1;
      }
    }
  }

  /** Counts a node that begins at the next token, and returns its location. */
  private Mark startNode() {
    peek();
    Mark start = here();
    file.requireNodeCount(++nodes, start);
    return start;
  }

  private Mark here() {
    return new Mark("", position, line, position - lineStart, new int[0], 0);
  }

  private IllegalArgumentException expected(String what) {
    return file.invalidAt(here(), "expected " + what);
  }

  private static ScalarNode scalar(Mark at, Tag type, String value) {
    return new ScalarNode(type, value, at, at, ScalarStyle.PLAIN);
  }

  private static SequenceNode sequence(Mark at, List<Node> elements) {
    return new SequenceNode(Tag.SEQ, true, elements, at, at, FlowStyle.FLOW);
  }

  private static Node mapping(Mark at, List<NodeTuple> members) {
    return new MappingNode(Tag.MAP, true, members, at, at, FlowStyle.FLOW);
  }
}
