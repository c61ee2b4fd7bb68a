package io.paceline.common.internal.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the files behind a {@link PemTls}.
 *
 * @param ca the CA file, or null to use the JVM's trust store or {@link HostTrust}
 * @param certificate the certificate file. Both it and the key are null if a client has no
 *     certificate
 */
record PemBundle(@Nullable PemFile ca, @Nullable PemFile certificate, @Nullable PemFile key) {
  private static final char[] NO_PASSWORD = new char[0];

  /** The session cache size. The JDK default of 20,480 would let clients fill a small heap. */
  private static final int MAX_SESSIONS = 1_024;

  /** Parses the files. If one is invalid, the exception message identifies it. */
  LoadedTls load() throws IOException {
    try {
      X509TrustManager trust = ca == null ? null : KeyStores.trusting(ca.certificates());
      X509TrustManager verifier = trust == null ? HostTrust.installed() : trust;
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          certificate == null || key == null ? null : keys(certificate, key),
          verifier == null ? null : new TrustManager[] {verifier},
          null);
      context.getServerSessionContext().setSessionCacheSize(MAX_SESSIONS);
      return new LoadedTls(
          this, context, certificate == null ? List.of() : certificate.certificates(), trust);
    } catch (GeneralSecurityException e) {
      throw new IOException("could not set up TLS with " + this + ": " + e.getMessage(), e);
    }
  }

  private static KeyManager[] keys(PemFile certificate, PemFile key)
      throws IOException, GeneralSecurityException {
    PrivateKeyEntry entry = keyEntry(certificate, key);
    KeyStore store = KeyStores.empty();
    store.setKeyEntry("own", entry.getPrivateKey(), NO_PASSWORD, entry.getCertificateChain());
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  private static PrivateKeyEntry keyEntry(PemFile certificate, PemFile key)
      throws IOException, GeneralSecurityException {
    Certificate[] chain = certificate.certificates().toArray(Certificate[]::new);
    PrivateKey privateKey = PemKey.parse(key);
    if (!isPair(chain[0], privateKey)) {
      throw new IOException(key + " is not the key of the first certificate in " + certificate);
    }
    return new PrivateKeyEntry(privateKey, chain);
  }

  /**
   * Returns whether a key matches a certificate. They can be mismatched halfway through a renewal,
   * when only one file has been replaced, and the JDK does not detect this.
   */
  private static boolean isPair(Certificate certificate, PrivateKey key)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "EC" -> "SHA256withECDSA";
              case "RSA" -> "SHA256withRSA";
              default -> key.getAlgorithm();
            });
    try {
      signature.initSign(key);
      signature.update(certificate.getEncoded());
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update(certificate.getEncoded());
      return signature.verify(signed);
    } catch (InvalidKeyException | SignatureException _) {
      return false; // the algorithms or key sizes differ
    }
  }

  @Override
  public String toString() {
    return Stream.of(ca, certificate, key)
        .filter(Objects::nonNull)
        .map(String::valueOf)
        .collect(Collectors.joining(", "));
  }
}
