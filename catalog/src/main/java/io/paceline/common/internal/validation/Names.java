package io.paceline.common.internal.validation;

import static java.util.Objects.requireNonNull;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/**
 * Validates and compares names for every layer from gossip to DNS.
 *
 * <p>Service and datacenter names are compared ignoring ASCII case, as in DNS (RFC 4343). Java's
 * case-insensitive methods are unsuitable because they fold Unicode. For example, they treat U+017F
 * as "s", so a look-alike name could match a protected service in one map but not in another.
 *
 * <p>Node names are DNS labels and follow the same rule. Instance IDs must match exactly. Gossip
 * messages use a member's exact name, as in memberlist, but Paceline member names must be unique
 * ignoring case (rule M11).
 */
public final class Names {
  /** The maximum length of a name, in UTF-8 bytes. */
  public static final int MAX_BYTES = 255;

  /** Orders names by their {@link #lowerCase} form. Consistent with {@link #equal}. */
  public static final Comparator<String> ORDER = Names::compare;

  private Names() {}

  /**
   * Returns whether this is a valid service, instance, node or datacenter name: 1 to 255 bytes of
   * UTF-8 without control characters.
   */
  public static boolean isValid(String name) {
    return hasValidLength(name) && hasValidCharacters(name);
  }

  /**
   * Returns whether this is a valid member name. Unlike other names, a member name must not contain
   * invisible characters.
   */
  public static boolean isValidMember(String name) {
    return hasValidLength(name) && name.codePoints().allMatch(DisplayText::isSafe);
  }

  /** Returns the name, or throws {@link IllegalArgumentException} unless it {@link #isValid}. */
  public static String require(String what, String name) {
    if (!hasValidLength(requireNonNull(name, what))) {
      throw new IllegalArgumentException(
          what + " must have 1 to " + MAX_BYTES + " bytes, has " + bytes(name));
    }
    if (!hasValidCharacters(name)) {
      throw new IllegalArgumentException(
          what + " must not contain control characters or unpaired surrogates");
    }
    return name;
  }

  /** Like {@link #require}, but validates the name with {@link #isValidMember}. */
  public static String requireMember(String what, String name) {
    if (!isValidMember(require(what, name))) {
      throw new IllegalArgumentException(what + " must not contain invisible characters");
    }
    return name;
  }

  /** Returns whether two names are equal, ignoring ASCII case. Does not allocate. */
  public static boolean equal(String one, String other) {
    return one.length() == other.length() && compare(one, other, one.length()) == 0;
  }

  /**
   * Returns whether this is a valid pattern: a name, a prefix followed by {@code *}, or {@code *}
   * alone. Every option that selects names uses this syntax.
   */
  public static boolean isPattern(String text) {
    int star = text.indexOf('*');
    return isValid(text) && (star < 0 || star == text.length() - 1);
  }

  /** Returns the text, or throws {@link IllegalArgumentException} unless it {@link #isPattern}. */
  public static String requirePattern(String what, String text) {
    if (!isPattern(require(what, text))) {
      throw new IllegalArgumentException(what + " (\"" + text + "\") must have * at its end only");
    }
    return text;
  }

  /** Returns whether a pattern may match more than one name. */
  public static boolean hasWildcard(String pattern) {
    return pattern.endsWith("*");
  }

  /** Returns whether a name matches a {@linkplain #isPattern pattern}, ignoring ASCII case. */
  public static boolean matches(String pattern, String name) {
    int prefix = pattern.length() - 1;
    return hasWildcard(pattern)
        ? name.length() >= prefix && compare(pattern, name, prefix) == 0
        : equal(pattern, name);
  }

  /** Returns a hash code that is consistent with {@link #equal}. Does not allocate. */
  public static int hash(String name) {
    int hash = 0;
    for (int i = 0; i < name.length(); i++) {
      hash = 31 * hash + lower(name.charAt(i));
    }
    return hash;
  }

  /**
   * Returns the canonical lowercase form of a name, for use as a key. Returns the same instance if
   * the name is already lowercase.
   */
  public static String lowerCase(String name) {
    char[] lowered = null;
    for (int i = 0; i < name.length(); i++) {
      if (lower(name.charAt(i)) != name.charAt(i)) {
        lowered = lowered == null ? name.toCharArray() : lowered;
        lowered[i] = lower(lowered[i]);
      }
    }
    return lowered == null ? name : new String(lowered);
  }

  private static int compare(String one, String other) {
    int common = compare(one, other, Math.min(one.length(), other.length()));
    return common != 0 ? common : one.length() - other.length();
  }

  private static int compare(String one, String other, int length) {
    for (int i = 0; i < length; i++) {
      int difference = lower(one.charAt(i)) - lower(other.charAt(i));
      if (difference != 0) {
        return difference;
      }
    }
    return 0;
  }

  private static char lower(char c) {
    return c >= 'A' && c <= 'Z' ? (char) (c | 0x20) : c;
  }

  private static boolean hasValidLength(String name) {
    return !name.isEmpty() && (name.length() <= MAX_BYTES / 3 || bytes(name) <= MAX_BYTES);
  }

  private static int bytes(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length;
  }

  /**
   * Returns whether a name has no control characters and no unpaired surrogates. UTF-8 cannot
   * encode the latter, so peers would receive a different name.
   */
  private static boolean hasValidCharacters(String name) {
    for (int i = 0; i < name.length(); ) {
      int c = name.codePointAt(i);
      if (Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
        return false;
      }
      i += Character.charCount(c);
    }
    return true;
  }

  /** Formats a host for use in a URL or before a port, enclosing IPv6 addresses in brackets. */
  public static String urlHost(String host) {
    return host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]";
  }
}
