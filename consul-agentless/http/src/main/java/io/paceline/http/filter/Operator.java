package io.paceline.http.filter;

/** A comparison operator. Each operator has a negated counterpart. */
enum Operator {
  EQUAL("=="),
  NOT_EQUAL("!="),
  /** The field contains the value as an element, key or substring. */
  HAS("in"),
  HAS_NOT("not in"),
  EMPTY("is empty"),
  NOT_EMPTY("is not empty"),
  /** The text contains a match for an RE2 regular expression. */
  MATCHES("matches"),
  NOT_MATCHES("not matches");

  private final String text;

  Operator(String text) {
    this.text = text;
  }

  boolean isNegative() {
    return this == NOT_EQUAL || this == HAS_NOT || this == NOT_EMPTY || this == NOT_MATCHES;
  }

  /** Returns the positive form of this operator. */
  Operator positive() {
    return switch (this) {
      case EQUAL, NOT_EQUAL -> EQUAL;
      case HAS, HAS_NOT -> HAS;
      case EMPTY, NOT_EMPTY -> EMPTY;
      case MATCHES, NOT_MATCHES -> MATCHES;
    };
  }

  Operator negated() {
    return switch (this) {
      case EQUAL -> NOT_EQUAL;
      case NOT_EQUAL -> EQUAL;
      case HAS -> HAS_NOT;
      case HAS_NOT -> HAS;
      case EMPTY -> NOT_EMPTY;
      case NOT_EMPTY -> EMPTY;
      case MATCHES -> NOT_MATCHES;
      case NOT_MATCHES -> MATCHES;
    };
  }

  @Override
  public String toString() {
    return text;
  }
}
