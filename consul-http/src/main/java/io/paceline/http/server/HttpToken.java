package io.paceline.http.server;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.paceline.http.routing.HttpCaller;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The secret that a request must send as {@code X-Consul-Token}, {@code Authorization: Bearer} or,
 * for legacy clients, {@code ?token=}. Digests are compared in constant time, so timing reveals
 * neither a matching prefix nor the secret's length. The secret is never printed. Thread-safe.
 */
public final class HttpToken {
  private static final int LENGTH_MIN = 16;

  private final Supplier<byte[]> digest;

  private HttpToken(Supplier<byte[]> digest) {
    this.digest = digest;
  }

  /**
   * A token of this secret.
   *
   * @throws IllegalArgumentException if it is so short that it could be guessed
   */
  public static HttpToken of(String secret) {
    if (secret.length() < LENGTH_MIN) {
      throw new IllegalArgumentException(
          "a token needs at least " + LENGTH_MIN + " characters, has " + secret.length());
    }
    byte[] digest = digest(secret);
    return new HttpToken(() -> digest);
  }

  /** A token that can be rotated: each request needs the supplier's current one. */
  public static HttpToken following(Supplier<HttpToken> current) {
    return new HttpToken(() -> current.get().digest.get());
  }

  boolean isShownBy(HttpCaller caller, String uri) {
    Optional<String> header = caller.header("X-Consul-Token").or(caller::bearerToken);
    if (header.isPresent()) {
      return matches(header.get());
    }
    List<String> query =
        new QueryStringDecoder(uri, StandardCharsets.UTF_8, true, HttpLimits.QUERY_PARAMETERS_MAX)
            .parameters()
            .getOrDefault("token", List.of());
    return query.size() == 1 && matches(query.get(0));
  }

  boolean matches(String guess) {
    return MessageDigest.isEqual(digest.get(), digest(guess.strip()));
  }

  private static byte[] digest(String text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JVM has it
    }
  }

  @Override
  public String toString() {
    return "a token";
  }
}
