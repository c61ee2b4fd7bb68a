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

  private final Queue<Block> blocks = new ArrayDeque<>();

  /** Reads a page by its path in the repository. */
  Tutorial(String path) {
    for (Block block : MarkdownPage.read(path).blocks()) {
      if (block.language().equals("console")) {
        addTranscript(block);
      } else {
        blocks.add(block);
      }
    }
  }

  /** In a {@code console} block, each line that starts with a prompt begins a step. */
  private void addTranscript(Block transcript) {
    for (String step : transcript.text().split("(?m)^(?=\\$ )", -1)) {
      String[] parts = step.substring("$ ".length()).split("\n", 2);
      blocks.add(new Block(transcript.heading(), "sh", parts[0]));
      blocks.add(new Block(transcript.heading(), "text", parts[1]));
    }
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

  /** Skips a step that the test performs differently. */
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

  /** The text of the next block, which must have this language. */
  String take(String language) {
    Block block = blocks.remove();
    assertThat(block.language()).as("%s", block).isEqualTo(language);
    return block.text();
  }
}
