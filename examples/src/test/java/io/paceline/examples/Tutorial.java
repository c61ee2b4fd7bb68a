package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.MarkdownPage;
import io.paceline.testing.MarkdownPage.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;

/** Hands out the blocks of a tutorial from top to bottom, so that a test cannot leave one out. */
final class Tutorial {
  /** An {@code sh} block, and the {@code text} block after it, which is empty if there is none. */
  record Step(String command, String output) {}

  private final Queue<Block> blocks;

  Tutorial(String name) {
    blocks = new ArrayDeque<>(MarkdownPage.read("docs/tutorials/" + name).blocks());
  }

  /** The next step, whose command must contain the text. */
  Step next(String text) {
    String command = take("sh");
    assertThat(command).as("the next command").contains(text);
    boolean hasOutput = !blocks.isEmpty() && blocks.element().language().equals("text");
    return new Step(command, hasOutput ? output() : "");
  }

  /** The next block, which shows output. */
  String output() {
    return take("text");
  }

  /** Passes over a step that the test does in another way. */
  void skip(String text) {
    next(text);
  }

  /** Writes the next block to a file. The file's extension must be the block's language. */
  void save(Path file) throws IOException {
    String name = file.toString();
    Files.writeString(file, take(name.substring(name.lastIndexOf('.') + 1)));
  }

  void assertFinished() {
    assertThat(blocks).as("blocks that were not run").isEmpty();
  }

  private String take(String language) {
    Block block = blocks.remove();
    assertThat(block.language()).as("%s", block).isEqualTo(language);
    return block.text();
  }
}
