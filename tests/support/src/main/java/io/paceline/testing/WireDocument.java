package io.paceline.testing;

/**
 * Reads the examples of docs/reference/wire.md, so that the document cannot fall behind the code.
 */
public final class WireDocument {
  private WireDocument() {}

  /** The hex digits of the block below a heading, without its comments. */
  public static String example(String heading) {
    return MarkdownPage.read("docs/reference/wire.md")
        .block(heading, "text")
        .replaceAll("#.*|\\s", "");
  }
}
