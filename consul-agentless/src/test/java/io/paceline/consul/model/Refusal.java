package io.paceline.consul.model;

/**
 * Thrown to fail a request with an error status. A write that throws this exception has no effect.
 */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  Refusal(int status, String message) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.status = status;
  }

  ModelResponse response() {
    return ModelResponse.of(status, String.valueOf(getMessage()));
  }
}
