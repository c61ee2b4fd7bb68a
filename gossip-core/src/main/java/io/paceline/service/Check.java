package io.paceline.service;

import java.nio.charset.StandardCharsets;

/**
 * The last known result of one health check of an instance. The check itself runs in the owner's
 * process.
 *
 * @param id unique within the instance
 * @param name a display name
 * @param status the last result
 * @param type how it is checked: for instance {@code ttl} or {@code http}; may be empty
 * @param notes free text
 * @param output the output of the last run, truncated to {@value #OUTPUT_BYTES_MAX} bytes of UTF-8
 */
public record Check(
    String id, String name, HealthStatus status, String type, String notes, String output) {
  /** Longer outputs are truncated, because each record is replicated to every peer. */
  public static final int OUTPUT_BYTES_MAX = 512;

  public Check {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("a check needs an id");
    }
    output = cut(output);
  }

  private static final String OF_NODE = "node/";

  /**
   * Whether this is a node check. Gossip replicates only services, so a node check is copied into
   * each service of its node, with the type prefix {@code node/}.
   */
  public boolean isOfNode() {
    return type.startsWith(OF_NODE);
  }

  /** This check of a node as it is written into the node's services. */
  public Check ofNode() {
    return isOfNode() ? this : withType(OF_NODE + type);
  }

  /** Reverses {@link #ofNode}; other checks are returned unchanged. */
  public Check plain() {
    return isOfNode() ? withType(type.substring(OF_NODE.length())) : this;
  }

  /** Whether it marks its service, or its node, as under maintenance. */
  public boolean isMaintenance() {
    return plain().type.equals("maintenance");
  }

  /** A copy with another output. */
  public Check withOutput(String value) {
    return new Check(id, name, status, type, notes, value);
  }

  private Check withType(String newType) {
    return new Check(id, name, status, newType, notes, output);
  }

  /** Cuts at a code point, so that the text stays valid UTF-8. */
  private static String cut(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (utf8.length <= OUTPUT_BYTES_MAX) {
      return text;
    }
    int end = OUTPUT_BYTES_MAX;
    while (end > 0 && (utf8[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(utf8, 0, end, StandardCharsets.UTF_8);
  }
}
