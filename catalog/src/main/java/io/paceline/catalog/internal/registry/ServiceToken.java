package io.paceline.catalog.internal.registry;

import com.google.auto.value.AutoValue;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * The ACL token used to write a local service to Consul. It is kept separate from the instance so
 * that it is never gossiped or displayed. It is persisted only in the data directory.
 */
@AutoValue
public abstract class ServiceToken {
  private static final int MAX_LENGTH = 1_024;

  ServiceToken() {}

  /**
   * Returns the token with the given secret ID.
   *
   * @throws IllegalArgumentException if the secret is not a valid header value. The message omits
   *     the secret
   */
  public static ServiceToken of(String secret) {
    if (!secret.matches("[!-~]{1," + MAX_LENGTH + "}")) {
      throw new IllegalArgumentException(
          "an ACL token must be 1 to " + MAX_LENGTH + " printable ASCII characters without spaces");
    }
    return new AutoValue_ServiceToken(secret);
  }

  /** Returns the secret ID. */
  public abstract String secret();

  /** Compares the secret with another, in a time that does not reveal where they differ. */
  public boolean hasSecret(String other) {
    return MessageDigest.isEqual(
        other.getBytes(StandardCharsets.UTF_8), secret().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public final String toString() {
    return "ServiceToken[hidden]";
  }
}
