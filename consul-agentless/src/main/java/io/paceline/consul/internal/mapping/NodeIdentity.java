package io.paceline.consul.internal.mapping;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/**
 * Identifies the Consul catalog node that represents a process. The name and ID are derived from
 * the member name, so a restarted process reclaims its node and peers can compute both values.
 * Consul does not guard against collisions, so an existing node with the same name would be
 * silently overwritten.
 *
 * @param name the node name, which is a valid DNS label so that {@code NAME.node.consul} resolves
 * @param id the node ID; by default, a version 5 UUID (RFC 9562) derived from the name
 */
public record NodeIdentity(String name, String id) {
  /** The prefix of every node name, which ACL rules can match on. */
  public static final String PREFIX = "paceline";

  /** The ID of the check that Consul servers maintain for each LAN pool member. */
  public static final String SERF_HEALTH = "serfHealth";

  private static final UUID NAMESPACE = UUID.fromString("8c0b9f62-3f0e-5d0b-9a35-6f1d2a54c7de");
  private static final int LABEL_MAX = 63;
  private static final int HASH_DIGITS = 8;

  /**
   * Returns the identity of a member's node. A hash distinguishes names that would map to the same
   * DNS label.
   */
  public static NodeIdentity of(String member) {
    String plain = PREFIX + "-" + member;
    String label = plain.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]", "-");
    if (!label.equals(plain) || label.length() > LABEL_MAX || label.endsWith("-")) {
      int room = Math.min(label.length(), LABEL_MAX - HASH_DIGITS - 1);
      String hash = HexFormat.of().formatHex(sha1(plain), 0, HASH_DIGITS / 2);
      label = label.substring(0, room) + "-" + hash;
    }
    return new NodeIdentity(label, uuid(label).toString());
  }

  /** Returns the ID of the node check that turns critical when the member fails. */
  public static String livenessId(String member) {
    return member + ":liveness";
  }

  /** Returns the name of the session that a member renews while it runs. */
  public static String sessionName(String member) {
    return member + ":session";
  }

  /** Returns the incarnation in a node's metadata, or 0 if it has none. */
  public static long incarnation(Map<String, String> nodeMeta) {
    String text = nodeMeta.getOrDefault("incarnation", "");
    return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  private static UUID uuid(String name) {
    ByteBuffer named = ByteBuffer.allocate(16 + name.length());
    named.putLong(NAMESPACE.getMostSignificantBits());
    named.putLong(NAMESPACE.getLeastSignificantBits());
    named.put(name.getBytes(StandardCharsets.US_ASCII));
    ByteBuffer hash = ByteBuffer.wrap(sha1(named.array()));
    long high = (hash.getLong() & ~0xf000L) | 0x5000L;
    long low = (hash.getLong() & ~(3L << 62)) | (2L << 62);
    return new UUID(high, low);
  }

  private static byte[] sha1(String text) {
    return sha1(text.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] sha1(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-1").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-1", e);
    }
  }
}
