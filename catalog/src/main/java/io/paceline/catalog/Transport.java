package io.paceline.catalog;

import java.util.Locale;

/** The transport protocol of a service, which is the second label of an RFC 6763 service type. */
public enum Transport {
  /** TCP, with the label {@code _tcp}. */
  TCP,
  /** UDP or any other protocol except TCP, with the label {@code _udp} (RFC 6763 section 7). */
  UDP;

  /**
   * Returns the protocol label (RFC 6763 section 7) without its underscore: {@code tcp} or {@code
   * udp}.
   */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
