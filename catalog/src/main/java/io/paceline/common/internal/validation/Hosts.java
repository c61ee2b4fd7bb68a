package io.paceline.common.internal.validation;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates the syntax of IP addresses and host names, without a DNS lookup.
 *
 * <p>Callers build URLs from the addresses in the catalog. An address that could contain a
 * character such as {@code /}, {@code @} or {@code ?} would let whoever registers an instance
 * choose the path of their requests. Netty's {@code NetUtil} cannot replace this class, because it
 * accepts any text as the zone of an IPv6 address, as in {@code fe80::1%a/b@c}.
 */
public final class Hosts {
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";
  private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);
  private static final Pattern IPV6 = Pattern.compile("([0-9a-fA-F:.]{2,45})(%[\\w.-]{1,64})?");
  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,252}");
  private static final Pattern NUMBERS = Pattern.compile("[0-9.]+");

  private Hosts() {}

  /**
   * Returns whether the text is an IP address or a host name. An IPv6 address may be in brackets,
   * because some of Consul's clients register it that way.
   */
  public static boolean isValid(String text) {
    if (text.startsWith("[") && text.endsWith("]")) {
      return isIpv6(text.substring(1, text.length() - 1));
    }
    return isIpv4(text) || isName(text) || isIpv6(text);
  }

  /** Returns the text, or throws {@link IllegalArgumentException} unless it {@link #isValid}. */
  public static String require(String what, String text) {
    if (!isValid(requireNonNull(text, what))) {
      throw new IllegalArgumentException(
          "%s (\"%s\") must be an IP address or a host name"
              .formatted(DisplayText.excerpt(what), DisplayText.excerpt(text)));
    }
    return text;
  }

  /** Returns whether the text is an IPv4 address in dotted decimal notation. */
  public static boolean isIpv4(String text) {
    return IPV4.matcher(text).matches();
  }

  /** Returns whether the text is an IPv6 address with an optional zone, and without brackets. */
  public static boolean isIpv6(String text) {
    Matcher address = IPV6.matcher(text);
    if (!text.contains(":") || !address.matches()) {
      return false;
    }
    try {
      // The brackets prevent a DNS lookup, even if the literal is malformed.
      var _ = InetAddress.getByName("[" + address.group(1) + "]");
      return true;
    } catch (UnknownHostException _) {
      return false;
    }
  }

  /**
   * Returns whether the text is a host name. Underscores are allowed, although RFC 1123 forbids
   * them, because container names often have them.
   */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches() && !isNumeric(text);
  }

  /** Returns whether the text has only digits and dots, so that it cannot be a host name. */
  public static boolean isNumeric(String text) {
    return NUMBERS.matcher(text).matches();
  }
}
