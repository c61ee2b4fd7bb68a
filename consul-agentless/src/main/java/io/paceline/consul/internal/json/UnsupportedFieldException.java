package io.paceline.consul.internal.json;

/** Thrown when a request sets an {@link Unsupported} field. The HTTP API responds with 501. */
public final class UnsupportedFieldException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the field and explains why it is unsupported. */
  public UnsupportedFieldException(String field, Unsupported.Feature feature) {
    super("field \"" + field + "\" is not supported: " + feature.reason);
  }
}
