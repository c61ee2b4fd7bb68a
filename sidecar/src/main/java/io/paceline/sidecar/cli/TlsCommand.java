package io.paceline.sidecar.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.paceline.common.files.AtomicFile;
import io.paceline.common.files.FileProblem;
import io.paceline.common.tls.PemTls;
import io.paceline.common.validation.Arguments;
import io.paceline.sidecar.ca.CertificateAuthority;
import io.paceline.wan.config.WanConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Does the work of Consul's {@code tls ca create} and {@code tls cert create} commands in one step.
 */
@Command(
    name = "tls",
    description = {
      "Create or renew the certificates that link datacenters.",
      "If the output directory has no certificate authority (CA), the command creates one that is"
          + " valid for ten years."
    },
    footer = {"paceline tls paris berlin"})
final class TlsCommand implements Runnable {
  @Parameters(
      paramLabel = "DATACENTER",
      arity = "1..*",
      description =
          "datacenter to create a gateway certificate for; the command writes"
              + " 'DATACENTER-gateway.pem' and 'DATACENTER-gateway.key'")
  private List<String> datacenters = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIRECTORY",
      description =
          "output directory, which also holds 'ca.pem' and 'ca.key' (default: the current"
              + " directory)")
  private Path directory = Path.of("");

  @Option(
      names = "--days",
      paramLabel = "COUNT",
      description = "certificate lifetime in days (default: ${DEFAULT-VALUE})")
  private int days = 365;

  @Spec private CommandSpec spec = CommandSpec.create(); // injected by picocli

  @Override
  public void run() {
    Arguments.require(days > 0, "--days", days, "be positive");
    for (String name : datacenters) {
      Arguments.require(
          name.matches("[A-Za-z0-9_-]{1,63}"),
          "datacenter",
          name,
          "be 1 to 63 letters, digits, '-' or '_'");
    }
    Instant now = Instant.now();
    try {
      CertificateAuthority ca = authority(now);
      for (String name : datacenters) {
        write(
            name + "-gateway",
            ca.issue(WanConfig.certificateName(name), now, Duration.ofDays(days)));
      }
    } catch (IOException e) {
      throw failure("could not create certificates: " + FileProblem.describe(directory, e));
    } catch (GeneralSecurityException e) {
      throw failure("could not use the CA " + directory.resolve("ca.pem") + ": " + e.getMessage());
    }
  }

  /**
   * Loads or creates the CA. Its files are never overwritten, because running gateways depend on
   * them.
   */
  private CertificateAuthority authority(Instant now) throws IOException, GeneralSecurityException {
    Path certificate = directory.resolve("ca.pem");
    Path key = directory.resolve("ca.key");
    if (Files.exists(certificate) || Files.exists(key)) {
      return CertificateAuthority.of(PemTls.readKeyEntry(certificate, key), now);
    }
    Files.createDirectories(directory.toAbsolutePath());
    CertificateAuthority created = CertificateAuthority.create(now);
    write("ca", created.own());
    print("keep " + key + " secret; no agent needs it");
    return created;
  }

  private void write(String name, PrivateKeyEntry entry)
      throws IOException, GeneralSecurityException {
    X509Certificate certificate = (X509Certificate) entry.getCertificate();
    Path file = directory.resolve(name + ".pem");
    Path key = directory.resolve(name + ".key");
    new AtomicFile(key).write(pem("PRIVATE KEY", entry.getPrivateKey().getEncoded()));
    Files.write(file, pem("CERTIFICATE", certificate.getEncoded()));
    print(
        "wrote %s and %s, valid until %s"
            .formatted(file, key, certificate.getNotAfter().toInstant()));
  }

  /** Encodes DER data as PEM (RFC 7468, section 2). */
  private static byte[] pem(String label, byte[] der) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return ("-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n")
        .getBytes(US_ASCII);
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
  }

  private static CommandFailure failure(String message) {
    return new CommandFailure(ExitCode.BAD_KEY, message);
  }
}
