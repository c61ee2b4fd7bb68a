package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.validation.Names;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The attributes published in an instance's TXT record (RFC 6763 section 6), in insertion order.
 * Keys are unique, case-insensitive, and consist of printable ASCII other than {@code =}. Values
 * are opaque bytes and may be absent ({@code key} differs from {@code key=}).
 */
@AutoValue
public abstract class TxtAttributes {
  /** An empty set of attributes, which is encoded as a TXT record with one empty string. */
  public static final TxtAttributes NONE = new AutoValue_TxtAttributes(Bytes.EMPTY);

  /**
   * The maximum total size of the strings in a TXT record, including their length bytes (RFC 6763
   * section 6.2).
   */
  public static final int BYTES_MAX = 8_900;

  private static final int STRING_BYTES_MAX = 255;

  /** One attribute: a key, with or without a value. */
  @AutoValue
  public abstract static class Attribute {
    Attribute() {}

    /**
     * Creates an attribute without a value, written as {@code key}.
     *
     * @throws IllegalArgumentException if the key is invalid, or the attribute exceeds 255 bytes
     */
    public static Attribute of(String key) {
      return checked(key, Optional.empty());
    }

    /**
     * Creates an attribute that is written as {@code key=value}. The value may be empty.
     *
     * @throws IllegalArgumentException if the key is invalid, or the attribute exceeds 255 bytes
     */
    public static Attribute of(String key, Bytes value) {
      return checked(key, Optional.of(value));
    }

    /** Returns the key, which is printable ASCII without {@code =}. */
    public abstract String key();

    /** Returns the value, or empty for an attribute without {@code =} (RFC 6763 section 6.4). */
    public abstract Optional<Bytes> value();

    private static Attribute checked(String key, Optional<Bytes> value) {
      requireKey(key);
      int bytes = key.length() + value.map(v -> v.size() + 1).orElse(0);
      if (bytes > STRING_BYTES_MAX) {
        throw new IllegalArgumentException(
            "TXT attribute \"" + key + "\" takes " + bytes + " bytes, at most 255 are allowed");
      }
      return new AutoValue_TxtAttributes_Attribute(key, value);
    }

    private static void requireKey(String key) {
      boolean printable = key.chars().allMatch(c -> c >= 0x20 && c <= 0x7e && c != '=');
      if (key.isEmpty() || !printable) {
        throw new IllegalArgumentException(
            "TXT attribute keys are printable ASCII without '=' (RFC 6763 section 6.4)");
      }
    }
  }

  TxtAttributes() {}

  /**
   * Creates the attributes. If several keys differ only in case, the first is kept (RFC 6763
   * section 6.4).
   *
   * @throws IllegalArgumentException if the total size of the attributes exceeds {@link #BYTES_MAX}
   */
  public static TxtAttributes of(List<Attribute> entries) {
    Map<String, Attribute> unique = new LinkedHashMap<>();
    int bytes = 0;
    for (Attribute entry : entries) {
      if (unique.putIfAbsent(Names.lowerCase(entry.key()), entry) == null) {
        bytes += 1 + entry.key().length() + entry.value().map(v -> 1 + v.size()).orElse(0);
      }
    }
    if (bytes > BYTES_MAX) {
      throw new IllegalArgumentException(
          "TXT attributes take " + bytes + " bytes, at most " + BYTES_MAX + " are allowed");
    }
    ByteBuffer data = ByteBuffer.allocate(bytes);
    for (Attribute entry : unique.values()) {
      Bytes string = string(entry);
      data.put((byte) string.size()).put(string.asByteBuffer());
    }
    return unique.isEmpty() ? NONE : new AutoValue_TxtAttributes(Bytes.wrap(data.array()));
  }

  /** Returns attributes with text values, in the map's iteration order. */
  public static TxtAttributes of(Map<String, String> attributes) {
    List<Attribute> entries = new ArrayList<>();
    attributes.forEach((k, v) -> entries.add(Attribute.of(k, Bytes.utf8(v))));
    return of(entries);
  }

  /**
   * Returns the attributes as length-prefixed strings in TXT wire format (RFC 1035 section 3.3.14).
   * They are stored this way because every member holds the attributes of every instance, and
   * separate objects would take ten times the memory.
   */
  abstract Bytes data();

  /** Returns the attributes in record order. Each call decodes them again. */
  public List<Attribute> entries() {
    return strings().stream().map(TxtAttributes::attribute).toList();
  }

  /** Returns whether there are no attributes. */
  public boolean isEmpty() {
    return data().isEmpty();
  }

  /** Returns whether the key is present, with or without a value. */
  public boolean contains(String key) {
    return entries().stream().anyMatch(e -> Names.equal(e.key(), key));
  }

  /** Returns the value of a key as UTF-8 text, or empty if the key is missing or has no value. */
  public Optional<String> text(String key) {
    return entries().stream()
        .filter(e -> Names.equal(e.key(), key))
        .findFirst()
        .flatMap(Attribute::value)
        .map(Bytes::utf8);
  }

  /**
   * Returns the strings of the TXT record: {@code key} or {@code key=value}, each at most 255
   * bytes.
   */
  public List<Bytes> strings() {
    List<Bytes> strings = new ArrayList<>();
    for (ByteBuffer in = data().asByteBuffer(); in.hasRemaining(); ) {
      byte[] string = new byte[Byte.toUnsignedInt(in.get())];
      in.get(string);
      strings.add(Bytes.wrap(string));
    }
    return List.copyOf(strings);
  }

  private static Attribute attribute(Bytes string) {
    byte[] bytes = string.toByteArray();
    int end = 0;
    while (end < bytes.length && bytes[end] != '=') {
      end++;
    }
    return new AutoValue_TxtAttributes_Attribute(
        new String(bytes, 0, end, StandardCharsets.US_ASCII),
        end == bytes.length
            ? Optional.empty()
            : Optional.of(Bytes.wrap(Arrays.copyOfRange(bytes, end + 1, bytes.length))));
  }

  private static Bytes string(Attribute entry) {
    byte[] key = entry.key().getBytes(StandardCharsets.US_ASCII);
    if (entry.value().isEmpty()) {
      return Bytes.wrap(key);
    }
    Bytes value = entry.value().get();
    byte[] string = new byte[key.length + 1 + value.size()];
    System.arraycopy(key, 0, string, 0, key.length);
    string[key.length] = '=';
    value.copyTo(string, key.length + 1);
    return Bytes.wrap(string);
  }

  @Override
  public final String toString() {
    return entries().stream().map(Attribute::key).toList().toString();
  }
}
