package io.paceline.gossip.wire;

import io.paceline.catalog.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Parses and formats Serf's keyring file, a JSON array of base64 keys with the primary first. A
 * single key, as printed by {@code serf keygen}, is also accepted. This class does no file I/O. Its
 * error messages give the position of a problem but never quote the text.
 */
public final class KeyringFile {
  private static final int UNICODE_ESCAPE_DIGITS = 4;

  private final String text;
  private int at;

  private KeyringFile(String text) {
    this.text = text;
  }

  /**
   * Reads a keyring.
   *
   * @throws IllegalArgumentException if the text is not a valid keyring
   */
  public static Keyring parse(String text) {
    boolean array = text.indexOf('[') >= 0; // no character of base64
    return Keyring.of(array ? new KeyringFile(text).array() : List.of(decode(1, text.strip())));
  }

  /** Writes a keyring the way Serf does. */
  public static String format(Keyring keyring) {
    StringBuilder json = new StringBuilder("[");
    String separator = "\n";
    for (Bytes key : keyring.keys()) {
      json.append(separator)
          .append("  \"")
          .append(Base64.getEncoder().encodeToString(key.toByteArray()))
          .append('"');
      separator = ",\n";
    }
    return json.append("\n]\n").toString();
  }

  private List<Bytes> array() {
    List<Bytes> keys = new ArrayList<>();
    expect('[');
    if (peek() != ']') {
      keys.add(decode(1, string()));
      while (peek() == ',') {
        expect(',');
        keys.add(decode(keys.size() + 1, string()));
      }
    }
    expect(']');
    if (peek() != 0) {
      throw error("the end of the file");
    }
    return keys;
  }

  /** Decodes a key. The number is its position in the file, counted from 1. */
  private static Bytes decode(int number, String base64) {
    byte[] key;
    try {
      key = Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      // Omit the cause, because its message quotes a character of the key.
      throw invalidKey(number, "cannot be decoded");
    }
    if (!GossipKey.isSize(key.length)) {
      throw invalidKey(number, "has " + key.length + " bytes");
    }
    return Bytes.wrap(key);
  }

  private static IllegalArgumentException invalidKey(int number, String problem) {
    return new IllegalArgumentException(
        "key %s %s: a key is 16, 24 or 32 random bytes in Base64".formatted(number, problem)
            + " (create one with `paceline keygen` or `openssl rand -base64 32`)");
  }

  private String string() {
    expect('"');
    StringBuilder value = new StringBuilder();
    while (next() != '"') {
      value.append(next() == '\\' ? escape() : next());
      at++;
    }
    at++;
    return value.toString();
  }

  /**
   * Reads an escape that JSON writers use in base64 text: an escaped slash, or a Unicode escape.
   */
  private char escape() {
    at++;
    if (next() == '/') {
      return '/';
    }
    int end = at + 1 + UNICODE_ESCAPE_DIGITS;
    if (next() != 'u' || end > text.length()) {
      throw error("an escape for a character of base64");
    }
    try {
      char value = (char) Integer.parseUnsignedInt(text, at + 1, end, 16);
      at = end - 1;
      return value;
    } catch (NumberFormatException e) {
      throw error("four hexadecimal digits");
    }
  }

  private void expect(char wanted) {
    if (peek() != wanted) {
      throw error("'" + wanted + "'");
    }
    at++;
  }

  /** Returns the next character after white space, 0 at the end. */
  private char peek() {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : 0;
  }

  private char next() {
    if (at >= text.length()) {
      throw error("the end of a string");
    }
    return text.charAt(at);
  }

  private IllegalArgumentException error(String wanted) {
    return new IllegalArgumentException("expected " + wanted + " at character " + (at + 1));
  }
}
