package io.paceline.faults.testbed;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.paceline.testing.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The certificate and key files for mutual TLS between the gateways. Not thread-safe. */
public final class WanCertificates {
  private final Path directory;
  private final List<String> datacenters;
  private TestCa authority;
  private int generation;

  WanCertificates(Path directory, List<String> datacenters) throws IOException {
    this.directory = Files.createDirectory(directory);
    this.datacenters = datacenters;
    authority = nextAuthority();
    trust(authority);
    issue();
  }

  List<String> agentOptions(String datacenter) {
    return List.of(
        "--wan-ca-file=" + directory.resolve("trusted.pem"),
        "--wan-cert-file=" + directory.resolve(datacenter + ".pem"),
        "--wan-key-file=" + directory.resolve(datacenter + ".key"),
        "--wan-verify-names");
  }

  /**
   * Rotates the CA without a restart, in three steps: trust both CAs, reissue the certificates, and
   * drop the old CA.
   */
  public void rotate(Machine.Step betweenSteps) throws IOException {
    TestCa old = authority;
    authority = nextAuthority();
    trust(old, authority);
    betweenSteps.run();
    issue();
    betweenSteps.run();
    trust(authority);
  }

  private TestCa nextAuthority() throws IOException {
    String name = "ca-" + ++generation;
    return new TestCa(Files.createDirectory(directory.resolve(name)), name);
  }

  private void trust(TestCa... authorities) throws IOException {
    StringBuilder bundle = new StringBuilder();
    for (TestCa one : authorities) {
      bundle.append(Files.readString(one.file())).append('\n');
    }
    install(Files.writeString(directory.resolve("next.pem"), bundle), "trusted.pem");
  }

  private void issue() throws IOException {
    for (String datacenter : datacenters) {
      TestCa.Issued issued = authority.issue("gateway." + datacenter + ".paceline");
      install(issued.key(), datacenter + ".key");
      install(issued.certificate(), datacenter + ".pem");
    }
  }

  private void install(Path file, String name) throws IOException {
    Files.move(file, directory.resolve(name), ATOMIC_MOVE);
  }
}
