package io.paceline.consul.json;

/** A request sets a field that is {@link Unsupported}. The HTTP API answers with 501. */
public final class UnsupportedFieldException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Names the field and the reason. */
  public UnsupportedFieldException(String field, Unsupported.Feature feature) {
    super("field \"" + field + "\" is not supported: " + feature.reason);
  }
}
