package io.paceline.http.internal.filter;

import java.util.List;

/**
 * A lexical token in a filter expression.
 *
 * @param text the token text, without surrounding quotes
 * @param selector the parts of a word that may be a field name; empty for other tokens
 * @param at the 1-based start position
 */
record Token(Kind kind, String text, List<String> selector, int at) {
  enum Kind {
    WORD,
    STRING,
    SIGN,
    END
  }

  Token {
    selector = List.copyOf(selector);
  }

  boolean isSign(String sign) {
    return kind == Kind.SIGN && text.equals(sign);
  }

  boolean isWord(String word) {
    return kind == Kind.WORD && text.equals(word);
  }

  boolean isValue() {
    return kind == Kind.WORD || kind == Kind.STRING;
  }

  /** Formats the token for use in an error message. */
  @Override
  public String toString() {
    return kind == Kind.END ? "the end" : '"' + text + '"';
  }
}
