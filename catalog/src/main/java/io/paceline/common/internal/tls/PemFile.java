package io.paceline.common.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.paceline.common.internal.files.FileProblem;
import io.paceline.common.internal.files.SecretFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A snapshot of the contents of a PEM file (RFC 7468). */
record PemFile(Path path, String text) {
  /** The maximum file size. For comparison, Debian's public CA bundle is about 220 KB. */
  private static final int MAX_BYTES = 1 << 20;

  private static final String BEGIN = "-----BEGIN CERTIFICATE-----";

  /** Reads a file, or all files in a directory, such as Consul's {@code ca_path}. */
  static PemFile read(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return readFile(path);
    }
    List<Path> files;
    try (Stream<Path> entries = Files.list(path)) {
      files = entries.filter(Files::isRegularFile).sorted().toList();
    } catch (IOException e) {
      throw unreadable(path, e);
    }
    StringBuilder text = new StringBuilder();
    for (Path file : files) {
      text.append(readFile(file).text).append('\n');
    }
    return new PemFile(path, text.toString());
  }

  private static PemFile readFile(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MAX_BYTES);
      if (in.read() >= 0) {
        throw new IOException("it has more than " + MAX_BYTES + " bytes");
      }
      return new PemFile(path, new String(bytes, ISO_8859_1));
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  private static IOException unreadable(Path path, IOException e) {
    String reason = FileProblem.describe(path, e);
    return SecretFile.isSecretItself(path)
        ? SecretFile.unusable("PEM file", path, reason)
        : new IOException("could not read " + path + ": " + reason, e);
  }

  /** Returns the certificates in file order, or throws if there are none. Ignores other blocks. */
  List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    byte[] bytes = text.getBytes(ISO_8859_1);
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (int at = text.indexOf(BEGIN); at >= 0; at = text.indexOf(BEGIN, at + 1)) {
        var block = new ByteArrayInputStream(bytes, at, bytes.length - at);
        found.add((X509Certificate) factory.generateCertificate(block));
      }
    } catch (CertificateException e) {
      throw new IOException(path + " has an incomplete or invalid certificate", e);
    }
    if (found.isEmpty()) {
      throw new IOException(path + " has no certificate in PEM format");
    }
    return found;
  }

  /** Returns only the path, because the contents may be secret. */
  @Override
  public String toString() {
    return path.toString();
  }
}
