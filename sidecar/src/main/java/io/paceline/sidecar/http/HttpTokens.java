package io.paceline.sidecar.http;

import io.paceline.common.internal.hash.Sha256;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A server's named tokens, stored as hashes. The token file has one token per line, and {@code #}
 * starts a comment:
 *
 * <pre>web sha256:9f86d081884c7d65... read,register:web</pre>
 *
 * <p>Lines with the same name and permissions are one token with several secrets. This allows
 * rotating a secret without changing the origin of the token's registrations. Immutable.
 */
public final class HttpTokens {
  /*
   * A secret has 256 random bits, so a plain hash cannot be reversed, and lookup timing leaks at
   * most part of a hash.
   */

  public static final HttpTokens NONE = new HttpTokens(Map.of());

  /** The prefix that distinguishes Paceline tokens, including revoked ones, from Consul tokens. */
  private static final String PREFIX = "paceline_";

  private static final int SECRET_BYTES = 32;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final Pattern HASH = Pattern.compile("sha256:[0-9a-f]{64}");

  private final Map<String, Identity> byHash;

  private HttpTokens(Map<String, Identity> byHash) {
    this.byHash = byHash;
  }

  /** Creates a set that contains a single token. */
  public static HttpTokens of(String secret, Identity identity) {
    return new HttpTokens(Map.of(hash(secret), identity));
  }

  /**
   * Parses a token file, which may be empty.
   *
   * @throws IllegalArgumentException if a line is invalid; the message identifies the line but
   *     omits its content, which may be a secret
   */
  public static HttpTokens parse(String text) {
    Map<String, Identity> byHash = new HashMap<>();
    Map<String, Identity> byName = new HashMap<>();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replaceFirst("#.*", "").strip();
      try {
        if (!line.isEmpty()) {
          add(line.split("\\s+", -1), byHash, byName);
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    return new HttpTokens(byHash);
  }

  private static void add(
      String[] fields, Map<String, Identity> byHash, Map<String, Identity> byName) {
    if (fields.length != 3 || !HASH.matcher(fields[1]).matches()) {
      throw new IllegalArgumentException(
          "expected NAME sha256:HASH PERMISSIONS, as 'paceline tokengen' writes it");
    }
    Identity identity = Identity.ofToken(validName(fields[0]), Permissions.parse(fields[2]));
    if (!byName.computeIfAbsent(fields[0], _ -> identity).equals(identity)) {
      throw new IllegalArgumentException(
          "an earlier line has the same name with other permissions");
    }
    if (byHash.put(fields[1], identity) != null) {
      throw new IllegalArgumentException("an earlier line has the same hash");
    }
  }

  private static String validName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a token's name must be 1 to 64 letters, digits, dots, dashes or underscores");
    }
    return name;
  }

  /** Creates a new random secret. */
  public static String newSecret() {
    byte[] random = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(random);
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /**
   * Formats a token file line, including the trailing newline.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public static String line(String name, String secret, Permissions permissions) {
    return validName(name) + " " + hash(secret) + " " + permissions + "\n";
  }

  /** Returns the identity associated with a secret, or empty if the secret is unknown. */
  public Optional<Identity> identify(String secret) {
    return byHash.isEmpty() ? Optional.empty() : Optional.ofNullable(byHash.get(hash(secret)));
  }

  /**
   * Returns whether a secret is a Paceline token from {@link #newSecret} rather than a Consul
   * token.
   */
  static boolean isOwn(String secret) {
    return secret.startsWith(PREFIX);
  }

  private static String hash(String secret) {
    return "sha256:" + Sha256.hex(secret);
  }
}
