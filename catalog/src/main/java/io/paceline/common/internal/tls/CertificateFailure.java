package io.paceline.common.internal.tls;

import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Translates the JDK's rejections of a certificate chain, which are full of class names. */
public final class CertificateFailure {
  private CertificateFailure() {}

  /** Names the CAs of a file or directory. Null means those that the process trusts by default. */
  public static String describeCas(@Nullable Path file) {
    return file == null ? HostTrust.describeDefault() : "the CAs in " + file;
  }

  /**
   * Returns a handshake's failure in plain words, or empty if the server's chain is not its cause.
   *
   * @param trusted names the CAs that the client trusts
   */
  public static Optional<SSLHandshakeException> explain(Throwable failure, String trusted) {
    for (Throwable link = failure; link != null; link = link.getCause()) {
      if (isUnknownIssuer(link)) {
        return Optional.of(
            new SSLHandshakeException(
                "the certificate's issuer is not trusted: the server's chain does not lead to "
                    + trusted,
                failure));
      }
      if (link instanceof CertPathValidatorException invalid) {
        String date =
            invalid.getCause() instanceof CertificateException e ? " (" + e.getMessage() + ")" : "";
        return Optional.of(
            new SSLHandshakeException(
                "the certificate is invalid: " + invalid.getMessage() + date, failure));
      }
    }
    return Optional.empty();
  }

  private static boolean isUnknownIssuer(Throwable failure) {
    return failure instanceof CertPathBuilderException
        || (failure instanceof CertPathValidatorException invalid
            && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR);
  }
}
