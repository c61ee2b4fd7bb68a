package io.paceline.catalog.registry;

import com.google.auto.value.AutoValue;

/**
 * The ACL token with which a local service is written to Consul. It is no part of the instance, so
 * it is never gossiped or shown. It is stored only in the data directory.
 */
@AutoValue
public abstract class ServiceToken {
  private static final int LENGTH_MAX = 1_024;

  ServiceToken() {}

  /**
   * The token with this secret ID.
   *
   * @throws IllegalArgumentException if it does not fit in a header; the message omits the secret
   */
  public static ServiceToken of(String secret) {
    if (!secret.matches("[!-~]{1," + LENGTH_MAX + "}")) {
      throw new IllegalArgumentException(
          "an ACL token must be 1 to " + LENGTH_MAX + " printable ASCII characters without spaces");
    }
    return new AutoValue_ServiceToken(secret);
  }

  /** The secret ID. */
  public abstract String secret();

  /** Omits the secret. */
  @Override
  public final String toString() {
    return "ServiceToken[hidden]";
  }
}
