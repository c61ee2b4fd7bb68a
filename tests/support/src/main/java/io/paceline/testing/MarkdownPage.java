package io.paceline.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the fenced code blocks from a documentation page so that tests can run its examples.
 * Immutable.
 */
public final class MarkdownPage {
  private static final Pattern HEADING_OR_BLOCK =
      Pattern.compile(
          "^#+ (?<heading>[^\n]+)|^(?<indent> *)```(?<language>\\S*)\n(?<text>.*?)^\\k<indent>```$",
          Pattern.MULTILINE | Pattern.DOTALL);

  private final String name;
  private final List<Block> blocks = new ArrayList<>();

  /**
   * A fenced code block.
   *
   * @param heading the nearest preceding heading of any level, without the {@code #} signs
   * @param text the block's newline-terminated lines, with the fence's indentation removed
   */
  public record Block(String heading, String language, String text) {}

  MarkdownPage(String name, String markdown) {
    this.name = name;
    String heading = "";
    for (Matcher found = HEADING_OR_BLOCK.matcher(markdown); found.find(); ) {
      if (found.group("heading") != null) {
        heading = found.group("heading");
      } else {
        String text = found.group("text").indent(-found.group("indent").length());
        blocks.add(new Block(heading, found.group("language"), text));
      }
    }
  }

  /** Reads a page by its path in the repository, such as {@code docs/tutorials/embed.md}. */
  public static MarkdownPage read(String path) {
    try {
      return new MarkdownPage(
          path, Files.readString(Repository.ROOT.resolve(path)).replace("\r\n", "\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns all code blocks in document order. */
  public List<Block> blocks() {
    return List.copyOf(blocks);
  }

  /**
   * Returns the text of each block in the given language that is directly under the heading. Fails
   * if there is no such block.
   */
  public List<String> blocks(String heading, String language) {
    List<String> texts =
        blocks.stream()
            .filter(block -> block.heading.equals(heading) && block.language.equals(language))
            .map(Block::text)
            .toList();
    if (texts.isEmpty()) {
      throw new AssertionError(
          "%s has no %s block below \"%s\"".formatted(name, language, heading));
    }
    return texts;
  }

  /** Returns the first result of {@link #blocks(String, String)}. */
  public String block(String heading, String language) {
    return blocks(heading, language).get(0);
  }
}
