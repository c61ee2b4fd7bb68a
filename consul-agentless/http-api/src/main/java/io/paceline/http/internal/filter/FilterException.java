package io.paceline.http.internal.filter;

/** Reports an invalid filter expression. */
public final class FilterException extends Exception {
  private static final long serialVersionUID = 1L;

  FilterException(String message) {
    // Skip the stack trace, because this is an expected client error.
    super(message, null, false, false);
  }
}
