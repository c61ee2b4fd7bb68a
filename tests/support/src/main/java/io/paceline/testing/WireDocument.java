package io.paceline.testing;

/** Reads the examples in docs/reference/wire.md so that tests can check them against the code. */
public final class WireDocument {
  private WireDocument() {}

  /** Returns the hex digits in the code block under a heading, with comments removed. */
  public static String example(String heading) {
    return MarkdownPage.read("docs/reference/wire.md")
        .block(heading, "text")
        .replaceAll("#.*|\\s", "");
  }
}
