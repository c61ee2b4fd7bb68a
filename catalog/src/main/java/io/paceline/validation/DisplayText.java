package io.paceline.validation;

import java.util.HexFormat;

/**
 * Sanitizes text from peers and clients for terminals, logs and the agent's page. Control
 * characters could inject terminal commands or forge log lines. Format characters, including
 * bidirectional controls, could make one name look like another (Unicode TR 36, section 2.5).
 */
public final class DisplayText {
  private static final int EXCERPT_MAX = 200;

  private DisplayText() {}

  /**
   * Returns whether a character is safe: not a control, format or surrogate character, nor a line
   * or paragraph separator.
   */
  public static boolean isSafe(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }

  /** Returns the text on one line, with each unsafe character replaced by a question mark. */
  public static String line(String text) {
    return safe(text, "", false);
  }

  /**
   * Like {@link #line}, but truncated to 200 characters so that remote input cannot flood a log.
   */
  public static String excerpt(String text) {
    return text.length() <= EXCERPT_MAX ? line(text) : line(text.substring(0, EXCERPT_MAX)) + "...";
  }

  /** Like {@link #line}, but keeps line feeds and tabs, for multi-line text. */
  public static String lines(String text) {
    return safe(text, "\n\t", false);
  }

  /** Returns equivalent JSON with unsafe characters escaped. */
  public static String json(String json) {
    return safe(json, "\n\r\t", true); // outside of strings; inside they are escaped already
  }

  private static String safe(String text, String kept, boolean escaped) {
    StringBuilder shown = new StringBuilder(text.length() + 8);
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      i += Character.charCount(c);
      if (isSafe(c) || kept.indexOf(c) >= 0) {
        shown.appendCodePoint(c);
      } else if (escaped) {
        for (char unit : Character.toChars(c)) {
          shown.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      } else {
        shown.append('?');
      }
    }
    return shown.toString();
  }
}
