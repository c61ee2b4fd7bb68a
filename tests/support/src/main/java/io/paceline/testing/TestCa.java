package io.paceline.testing;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A throwaway certificate authority that writes PEM files to a directory. */
public final class TestCa {
  /** A certificate file and its private key file. The key file is readable only by its owner. */
  public record Issued(Path certificate, Path key) {}

  private final Path directory;
  private final X509Bundle authority;
  private final Path file;

  public TestCa(Path directory, String name) throws IOException {
    this.directory = directory;
    try {
      authority =
          new CertificateBuilder()
              .subject("CN=" + name)
              .setIsCertificateAuthority(true)
              .buildSelfSigned();
    } catch (Exception e) {
      throw new IOException("could not create the authority " + name, e);
    }
    file = write(name, authority).certificate();
  }

  /** Returns the path to the CA certificate. */
  public Path file() {
    return file;
  }

  /** Issues a certificate for this host name and for 127.0.0.1, valid for servers and clients. */
  public Issued issue(String host) throws IOException {
    return issue(host, Algorithm.ecp256);
  }

  /** Issues a certificate with the given key algorithm. */
  public Issued issue(String host, Algorithm algorithm) throws IOException {
    return issue(host, certificate -> certificate.algorithm(algorithm));
  }

  /** Issues a customized certificate, for example with different validity dates. */
  public Issued issue(String host, UnaryOperator<CertificateBuilder> change) throws IOException {
    CertificateBuilder certificate =
        change.apply(
            new CertificateBuilder()
                .subject("CN=" + host)
                .addSanDnsName(host)
                .addSanIpAddress("127.0.0.1"));
    try {
      return write(host, certificate.buildIssuedBy(authority));
    } catch (Exception e) {
      throw new IOException("could not issue a certificate for " + host, e);
    }
  }

  private Issued write(String name, X509Bundle bundle) throws IOException {
    return new Issued(
        Files.writeString(directory.resolve(name + ".pem"), bundle.getCertificatePEM()),
        Secrets.write(directory.resolve(name + ".key"), bundle.getPrivateKeyPEM()));
  }
}
