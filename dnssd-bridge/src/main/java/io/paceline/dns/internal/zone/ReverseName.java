package io.paceline.dns.internal.zone;

import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.records.Labels;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * A name under {@code in-addr.arpa} or {@code ip6.arpa} (RFC 1035 section 3.5, RFC 3596 section
 * 2.5), decoded into a full or partial address in hex.
 *
 * @param hex the hex digits encoded in the name
 * @param digits the number of hex digits in a full address of this family
 */
record ReverseName(String hex, int digits) {
  private static final Name IPV4 = Name.fromConstantString("in-addr.arpa.");
  private static final Name IPV6 = Name.fromConstantString("ip6.arpa.");
  private static final int IPV4_DIGITS = 8;
  private static final int IPV6_DIGITS = 32;

  /** Parses a reverse name, or returns null if the name does not have that form. */
  static @Nullable ReverseName parse(Name name) {
    if (name.subdomain(IPV4)) {
      return parse(Labels.before(name, IPV4), IPV4_DIGITS, 2);
    }
    return name.subdomain(IPV6) ? parse(Labels.before(name, IPV6), IPV6_DIGITS, 1) : null;
  }

  private static @Nullable ReverseName parse(List<String> labels, int digits, int digitsEach) {
    if (labels.size() * digitsEach > digits) {
      return null;
    }
    StringBuilder hex = new StringBuilder();
    for (int i = labels.size() - 1; i >= 0; i--) {
      String part = digitsEach == 1 ? nibble(labels.get(i)) : octet(labels.get(i));
      if (part.isEmpty()) {
        return null;
      }
      hex.append(part);
    }
    return new ReverseName(hex.toString(), digits);
  }

  private static String nibble(String label) {
    boolean legal = label.length() == 1 && HexFormat.isHexDigit(label.charAt(0));
    return legal ? Names.lowerCase(label) : "";
  }

  /** Converts a decimal octet to hex. Leading zeros are rejected, so each address has one name. */
  private static String octet(String label) {
    boolean legal = label.matches("0|[1-9][0-9]{0,2}") && Integer.parseInt(label) <= 255;
    return legal ? String.format("%02x", Integer.parseInt(label)) : "";
  }

  /** Returns whether a name is under {@code in-addr.arpa} or {@code ip6.arpa}. */
  static boolean isBelowArpa(Name name) {
    return name.subdomain(IPV4) || name.subdomain(IPV6);
  }

  boolean isWhole() {
    return hex.length() == digits;
  }
}
