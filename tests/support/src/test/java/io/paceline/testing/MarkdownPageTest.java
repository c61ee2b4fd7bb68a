package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.testing.MarkdownPage.Block;
import org.junit.jupiter.api.Test;

class MarkdownPageTest {
  private final MarkdownPage page =
      new MarkdownPage(
          "page.md",
          """
          # Title

          ```sh
          # a comment, not a heading
          true
          ```

          ## Steps

          1. Run:

              ```sh
              echo a \\
                b
              ```

          ```text
          a b
          ```
          """);

  @Test
  void blocks_have_their_heading_and_lose_the_indentation_of_a_list() {
    assertThat(page.blocks())
        .containsExactly(
            new Block("Title", "sh", "# a comment, not a heading\ntrue\n"),
            new Block("Steps", "sh", "echo a \\\n  b\n"),
            new Block("Steps", "text", "a b\n"));
    assertThat(page.block("Steps", "text")).isEqualTo("a b\n");
  }

  @Test
  void a_missing_block_fails_the_test() {
    assertThatThrownBy(() -> page.blocks("Title", "text"))
        .hasMessage("page.md has no text block below \"Title\"");
  }
}
