package io.paceline.http.filter;

/** Reports an invalid filter expression. */
public final class FilterException extends Exception {
  private static final long serialVersionUID = 1L;

  FilterException(String message) {
    super(message, null, false, false); // an expected client error, so no stack trace
  }
}
