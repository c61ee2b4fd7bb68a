package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses and formats Serf's keyring file, a JSON array of base64 keys with the primary first. A
 * single key, as printed by {@code serf keygen}, is also accepted. This class does no file I/O. Its
 * error messages give the position of a problem but never quote the text.
 */
public final class KeyringFile {
  private static final Pattern STRING = Pattern.compile("\\s*\"([^\"]*)\"\\s*");
  private static final Pattern UNICODE_ESCAPE = Pattern.compile("\\\\u(\\p{XDigit}{4})");

  private KeyringFile() {}

  /**
   * Parses the contents of a keyring file.
   *
   * @throws IllegalArgumentException if the text is not a valid keyring
   */
  public static Keyring parse(String text) {
    // Base64 never contains brackets, so a bracket indicates a JSON array.
    boolean array = text.indexOf('[') >= 0;
    return Keyring.of(array ? array(text.strip()) : List.of(decode(1, text.strip())));
  }

  /** Formats a keyring in Serf's file format. */
  public static String format(Keyring keyring) {
    return keyring.keys().stream()
        .map(key -> Base64.getEncoder().encodeToString(key.toByteArray()))
        .collect(Collectors.joining("\",\n  \"", "[\n  \"", "\"\n]\n"));
  }

  private static List<Bytes> array(String json) {
    if (!json.startsWith("[") || !json.endsWith("]")) {
      throw new IllegalArgumentException("expected a JSON array of keys");
    }
    String elements = json.substring(1, json.length() - 1);
    List<Bytes> keys = new ArrayList<>();
    for (String element : elements.isBlank() ? new String[0] : elements.split(",", -1)) {
      Matcher string = STRING.matcher(element);
      if (!string.matches()) {
        throw invalidKey(keys.size() + 1, "is not a JSON string");
      }
      keys.add(decode(keys.size() + 1, unescape(string.group(1))));
    }
    return keys;
  }

  /** Decodes escaped slashes and Unicode escapes, which JSON writers may emit in Base64 text. */
  private static String unescape(String text) {
    return UNICODE_ESCAPE
        .matcher(text.replace("\\/", "/"))
        .replaceAll(
            hex ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(hex.group(1), 16))));
  }

  /** Decodes a key. {@code number} is its 1-based position in the file, used in error messages. */
  private static Bytes decode(int number, String base64) {
    byte[] key;
    try {
      key = Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException _) {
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
}
