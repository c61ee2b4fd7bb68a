package io.paceline.http.internal.filter;

/** A comparison operator, which a {@link Match} may negate. */
enum Operator {
  EQUAL("==", "!="),
  /** The field contains the value as an element, key or substring. */
  HAS("in", "not in"),
  EMPTY("is empty", "is not empty"),
  /** The text contains a match for an RE2 regular expression. */
  MATCHES("matches", "not matches");

  private final String text;
  private final String negatedText;

  Operator(String text, String negatedText) {
    this.text = text;
    this.negatedText = negatedText;
  }

  String text(boolean negated) {
    return negated ? negatedText : text;
  }
}
