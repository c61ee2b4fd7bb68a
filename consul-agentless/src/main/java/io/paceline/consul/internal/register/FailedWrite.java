package io.paceline.consul.internal.register;

/**
 * A write that keeps the catalog from reaching the desired state.
 *
 * @param action a description of the write, such as "register service web"
 * @param reason the server or network error, which may quote a response
 */
public record FailedWrite(String action, String reason) {
  @Override
  public String toString() {
    return "could not " + action + ": " + reason;
  }
}
