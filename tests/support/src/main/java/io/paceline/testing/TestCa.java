package io.paceline.testing;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.assertj.core.api.Assertions;

/** A throwaway certificate authority that writes PEM files to a directory. */
public final class TestCa {
  /** A certificate file and its private key file. The key file is readable only by its owner. */
  public record Issued(Path certificate, Path key) {}

  // RFC 5280 section 4.2.1.6.
  private static final String ALTERNATIVE_NAMES = "2.5.29.17";
  private static final int SEQUENCE_TAG = 0x30;
  private static final int DNS_NAME_TAG = 0x82;
  private static final int IP_ADDRESS_TAG = 0x87;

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
    return issue(host, certificate);
  }

  /**
   * Issues a certificate for 127.0.0.1 and names that Netty's builder rejects, with underscores or
   * wildcards.
   */
  public Issued issueForNames(String file, String... names) throws IOException {
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    entries.writeBytes(der(IP_ADDRESS_TAG, new byte[] {127, 0, 0, 1}));
    for (String name : names) {
      entries.writeBytes(der(DNS_NAME_TAG, name.getBytes(StandardCharsets.US_ASCII)));
    }
    return issue(
        file,
        new CertificateBuilder()
            .subject("CN=" + file)
            .addExtensionOctetString(
                ALTERNATIVE_NAMES, false, der(SEQUENCE_TAG, entries.toByteArray())));
  }

  private static byte[] der(int tag, byte[] content) {
    Assertions.assertThat(content).as("its length must fit in 7 bits").hasSizeLessThan(128);
    return ByteBuffer.allocate(2 + content.length)
        .put((byte) tag)
        .put((byte) content.length)
        .put(content)
        .array();
  }

  private Issued issue(String host, CertificateBuilder certificate) throws IOException {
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
