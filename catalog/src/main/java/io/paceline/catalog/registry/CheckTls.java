package io.paceline.catalog.registry;

import io.paceline.catalog.probe.Probe;

/** How a check uses TLS (Consul: {@code TLSSkipVerify}, {@code TLSServerName}). Immutable. */
public final class CheckTls {
  /** The JVM must trust the certificate, and it must be issued for the server's name. */
  public static final CheckTls VERIFIED = new CheckTls(Probe.Tls.VERIFIED);

  /** Accepts any certificate, so the check's headers may reach an impostor. */
  public static final CheckTls UNVERIFIED = new CheckTls(new Probe.Tls(false, ""));

  private final Probe.Tls settings;

  private CheckTls(Probe.Tls settings) {
    this.settings = settings;
  }

  /**
   * A copy that asks for this name (SNI, RFC 6066 section 3) and expects it in the certificate.
   *
   * @param value empty, the default, for the host that the check connects to
   * @throws IllegalArgumentException if it is neither a host name nor an IP address
   */
  public CheckTls serverName(String value) {
    return new CheckTls(new Probe.Tls(settings.verifies(), value));
  }

  Probe.Tls settings() {
    return settings;
  }
}
