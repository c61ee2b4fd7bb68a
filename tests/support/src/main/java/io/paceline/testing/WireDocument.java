package io.paceline.testing;

/** Reads the examples in docs/specification.md so that tests can check them against the code. */
public final class WireDocument {
  private WireDocument() {}

  /** Returns the hex digits in the code block under a heading, with comments removed. */
  public static String example(String heading) {
    return MarkdownPage.read("docs/specification.md")
        .block(heading, "text")
        .replaceAll("#.*|\\s", "");
  }
}
