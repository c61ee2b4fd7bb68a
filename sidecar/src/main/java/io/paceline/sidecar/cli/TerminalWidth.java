package io.paceline.sidecar.cli;

/** Measures text in a terminal's columns (Unicode Standard Annex 11), which the JDK cannot do. */
final class TerminalWidth {
  /** The first and last code point of each range of wide or fullwidth characters, except emoji. */
  private static final int[][] WIDE = {
    {0x1100, 0x115F}, // Hangul's leading consonants
    {0x2E80, 0x303E}, // radicals and punctuation
    {0x3041, 0xA4CF}, // kana, ideographs and Yi
    {0xA960, 0xA97F}, // more leading consonants
    {0xAC00, 0xD7A3}, // Hangul syllables
    {0xF900, 0xFAFF}, // compatibility ideographs
    {0xFE10, 0xFE6F}, // vertical and small forms
    {0xFF01, 0xFF60}, // fullwidth ASCII
    {0xFFE0, 0xFFE6}, // fullwidth signs
    {0x16FE0, 0x1B2FF}, // historic scripts
    {0x1F200, 0x1F2FF}, // enclosed ideographs
    {0x20000, 0x3FFFD}, // rare ideographs
  };

  private TerminalWidth() {}

  static int of(String text) {
    return text.codePoints().map(TerminalWidth::of).sum();
  }

  private static int of(int codePoint) {
    if (codePoint < 0x300) {
      return 1;
    }
    int type = Character.getType(codePoint);
    if (type == Character.NON_SPACING_MARK
        || type == Character.ENCLOSING_MARK
        || type == Character.FORMAT
        || (codePoint >= 0x1160 && codePoint <= 0x11FF)) { // the rest of a decomposed syllable
      return 0;
    }
    for (int[] range : WIDE) {
      if (codePoint >= range[0] && codePoint <= range[1]) {
        return 2;
      }
    }
    // A flag is a pair of regional indicators, and as wide as any other emoji.
    boolean isHalfOfFlag = codePoint >= 0x1F1E6 && codePoint <= 0x1F1FF;
    return Character.isEmojiPresentation(codePoint) && !isHalfOfFlag ? 2 : 1;
  }
}
