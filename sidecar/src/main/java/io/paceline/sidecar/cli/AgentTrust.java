package io.paceline.sidecar.cli;

import io.paceline.common.internal.tls.PemTls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings that a command uses to verify an agent's HTTPS certificate.
 *
 * @param file the trusted certificates, or null for the default CAs
 */
record AgentTrust(@Nullable Path file, SSLSocketFactory sockets, HostnameVerifier names) {
  /**
   * Trusts any certificate that the given CA has issued for the agent's address. If the file is
   * null, the default CAs are used.
   */
  static AgentTrust ofAuthority(@Nullable Path file) throws IOException {
    return new AgentTrust(file, sockets(file), HttpsURLConnection.getDefaultHostnameVerifier());
  }

  /**
   * Pins the agent's own certificate, which must be the first in the given file. The certificate
   * does not need to be valid for the loopback address that the command connects to.
   */
  static AgentTrust ofCertificate(Path file) throws IOException {
    SSLSocketFactory sockets = sockets(file);
    try (InputStream pem = Files.newInputStream(file)) {
      Certificate pinned = CertificateFactory.getInstance("X.509").generateCertificate(pem);
      return new AgentTrust(file, sockets, (_, session) -> presents(session, pinned));
    } catch (CertificateException e) {
      throw new IOException(file + " does not begin with a certificate", e);
    }
  }

  /**
   * Creates the socket factory, using the client certificate from Consul's environment variables if
   * they are set. Like a Consul agent, the agent requires this certificate when {@code
   * verify_incoming} is enabled.
   */
  private static SSLSocketFactory sockets(@Nullable Path trusted) throws IOException {
    String certificate = System.getenv().getOrDefault("CONSUL_CLIENT_CERT", "");
    String key = System.getenv().getOrDefault("CONSUL_CLIENT_KEY", "");
    PemTls tls =
        certificate.isEmpty() || key.isEmpty()
            ? PemTls.client(trusted)
            : PemTls.mutual(trusted, Path.of(certificate), Path.of(key));
    return tls.context().getSocketFactory();
  }

  private static boolean presents(SSLSession session, Certificate expected) {
    try {
      return session.getPeerCertificates()[0].equals(expected);
    } catch (SSLPeerUnverifiedException _) {
      return false;
    }
  }

  void applyTo(HttpsURLConnection connection) {
    connection.setSSLSocketFactory(sockets);
    connection.setHostnameVerifier(names);
  }
}
