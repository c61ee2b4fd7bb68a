package io.paceline.catalog;

import java.util.Locale;

/** The transport protocol of a service, the second label of an RFC 6763 service type. */
public enum Transport {
  /**
   * TCP, with the label {@code _tcp}. DNS-SD also uses it for any other protocol except UDP (RFC
   * 6763 section 7).
   */
  TCP,
  /** UDP, with the label {@code _udp}. */
  UDP;

  /** Returns the label of RFC 6763 section 7 without its underscore: {@code tcp} or {@code udp}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
