package io.paceline.common.tls;

import io.paceline.common.validation.Names;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@link PemBundle}, with its TLS context and certificates.
 *
 * @param chain this process's certificate chain, which is empty if there is no certificate
 * @param trust the trust manager, or null if there is no CA file
 */
record LoadedTls(
    PemBundle files,
    SSLContext context,
    List<X509Certificate> chain,
    @Nullable X509TrustManager trust) {
  /** The JDK's name for the TLS 1.3 key exchange, which requires a signing key. */
  private static final String KEY_EXCHANGE = "UNKNOWN";

  /** The subject alternative name type for DNS names (RFC 5280, section 4.2.1.6). */
  private static final Integer DNS_NAME = 2;

  /**
   * Returns the validity periods of our certificate ({@code own}) and the CA ({@code ca}), if they
   * are configured.
   */
  Map<String, CertificateDates> dates() {
    Map<String, CertificateDates> dates = new LinkedHashMap<>();
    if (!chain.isEmpty()) {
      dates.put("own", CertificateDates.ofChain(ownName(), chain));
    }
    if (trust != null) {
      X509Certificate ca = authority(trust.getAcceptedIssuers());
      dates.put("ca", CertificateDates.ofChain("the CA in " + files.ca(), List.of(ca)));
    }
    return dates;
  }

  /**
   * Returns the CA that issued this process's certificate, or else the CA that expires last. The
   * other CAs are ignored, because a bundle may contain outdated ones.
   */
  private X509Certificate authority(X509Certificate[] all) {
    return List.of(all).stream()
        .max(Comparator.comparing(this::isIssuer).thenComparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  private boolean isIssuer(X509Certificate ca) {
    return chain.stream()
        .anyMatch(each -> each.getIssuerX500Principal().equals(ca.getSubjectX500Principal()));
  }

  /** See {@link PemTls#unfitness}. */
  Optional<String> unfitness(Optional<String> dnsName, Instant now) {
    Optional<String> unnamed =
        dnsName
            .filter(name -> !hasName(chain.get(0), name))
            .map(name -> ownName() + " lacks the DNS name " + name);
    if (CertificateDates.ofChain(ownName(), chain).problem(now).isPresent()) {
      // Skip chain verification, because the JDK would only report the invalid dates.
      return unnamed;
    }
    return rejection(ownName(), chain, true)
        .or(() -> rejection(ownName(), chain, false))
        .or(() -> unnamed);
  }

  /** Verifies a client or server chain against the CA file, and returns the error, if any. */
  Optional<String> rejection(String name, List<X509Certificate> presented, boolean asClient) {
    X509Certificate[] array = presented.toArray(X509Certificate[]::new);
    try {
      if (trust != null && asClient) {
        trust.checkClientTrusted(array, KEY_EXCHANGE);
      } else if (trust != null) {
        trust.checkServerTrusted(array, KEY_EXCHANGE);
      }
      return Optional.empty();
    } catch (CertificateException e) {
      boolean noPath =
          e.getCause() instanceof CertPathBuilderException
              || e.getCause() instanceof CertPathValidatorException;
      return Optional.of(
          noPath
              ? "%s is issued by \"%s\", and cannot be verified with the CAs in %s"
                  .formatted(name, array[array.length - 1].getIssuerX500Principal(), files.ca())
              : name + " is not usable: " + e.getMessage());
    }
  }

  static boolean hasName(X509Certificate certificate, String dnsName) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .filter(each -> DNS_NAME.equals(each.get(0)))
              .anyMatch(each -> Names.equal(dnsName, (String) each.get(1)));
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  private String ownName() {
    return "the certificate in " + files.certificate();
  }
}
