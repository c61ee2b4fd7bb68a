package io.paceline.dns.internal.records;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * Converts between DNS labels (bytes) and service or node names (text). Labels are encoded in UTF-8
 * (RFC 6763 section 4.1.1), and dots within a label have no special meaning. Stateless.
 */
public final class Labels {
  /** The maximum length of a label. */
  public static final int MAX_BYTES = 63;

  private static final int MAX_NAME_BYTES = 255;

  private Labels() {}

  /** Returns the labels in {@code name} that precede {@code origin}, from left to right. */
  public static List<String> before(Name name, Name origin) {
    int count = name.labels() - origin.labels();
    List<String> labels = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte[] label = name.getLabel(i); // its first byte is the length
      labels.add(new String(label, 1, label.length - 1, StandardCharsets.UTF_8));
    }
    return Collections.unmodifiableList(labels);
  }

  /** Prepends a label to a name. Returns null if the label or the result would be too long. */
  public static @Nullable Name prepend(String label, @Nullable Name name) {
    return name == null ? null : prepend(List.of(label), name);
  }

  /**
   * Prepends several labels at once. This is cheaper than adding them one by one, because dnsjava
   * would parse every intermediate name.
   */
  public static @Nullable Name prepend(List<String> labels, Name name) {
    byte[] wire = new byte[MAX_NAME_BYTES];
    int at = 0;
    for (String label : labels) {
      byte[] text = label.getBytes(StandardCharsets.UTF_8);
      int end = at + 1 + text.length;
      if (text.length == 0 || text.length > MAX_BYTES || end + name.length() > MAX_NAME_BYTES) {
        return null;
      }
      wire[at] = (byte) text.length;
      System.arraycopy(text, 0, wire, at + 1, text.length);
      at = end;
    }
    System.arraycopy(name.toWire(), 0, wire, at, name.length());
    return fromWire(wire);
  }

  /** Decodes a name from bytes that are known to be valid. */
  public static Name fromWire(byte[] wire) {
    try {
      return new Name(wire);
    } catch (IOException e) {
      throw new IllegalStateException("not the wire form of a name", e);
    }
  }

  /**
   * Parses a name, with or without its trailing dot.
   *
   * @throws IllegalArgumentException if the text is not a domain name
   */
  public static Name absolute(String text) {
    try {
      return Name.fromString(text, Name.root);
    } catch (TextParseException e) {
      throw new IllegalArgumentException("\"" + text + "\" is not a domain name", e);
    }
  }

  /** Splits a string on dots and prepends the resulting labels to a name. */
  public static @Nullable Name prependDotted(String dotted, Name name) {
    return prepend(List.of(dotted.split("\\.", -1)), name);
  }
}
