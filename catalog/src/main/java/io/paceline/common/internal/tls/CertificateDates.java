package io.paceline.common.internal.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A certificate's validity period, including both endpoints (RFC 5280, section 4.1.2.5).
 *
 * @param name how messages refer to the certificate, such as {@code the certificate in cert.pem}
 */
record CertificateDates(String name, Instant notBefore, Instant notAfter) {
  private static final Duration MAX_NOTICE_PERIOD = Duration.ofDays(30);

  /** Returns the period in which all certificates of a chain are valid. */
  static CertificateDates ofChain(String name, List<X509Certificate> chain) {
    return new CertificateDates(
        name,
        Collections.max(chain.stream().map(each -> each.getNotBefore().toInstant()).toList()),
        Collections.min(chain.stream().map(each -> each.getNotAfter().toInstant()).toList()));
  }

  /** Returns why the certificate is invalid at the given time, or empty if it is valid. */
  Optional<String> problem(Instant now) {
    if (now.isAfter(notAfter)) {
      return Optional.of(name + " expired at " + notAfter + "; renew it");
    }
    if (now.isBefore(notBefore)) {
      return Optional.of(name + " is not valid before " + notBefore + "; check the clocks");
    }
    return Optional.empty();
  }

  /**
   * Returns the {@link #problem} if there is one, or a warning if the certificate expires within 30
   * days. For a short-lived certificate, the warning is limited to the last quarter of its
   * lifetime, because cert-manager and ACME clients don't renew until a third remains.
   */
  Optional<String> warning(Instant now) {
    Duration quarter = Duration.between(notBefore, notAfter).dividedBy(4);
    Instant notice = notAfter.minus(Collections.min(List.of(quarter, MAX_NOTICE_PERIOD)));
    return now.isBefore(notice) || now.isAfter(notAfter)
        ? problem(now)
        : Optional.of(name + " expires at " + notAfter + "; renew it");
  }
}
