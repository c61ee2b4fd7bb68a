package io.paceline.common.internal.tls;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.TestCa;
import io.paceline.testing.TestCa.Issued;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PemTlsTest {
  @TempDir Path directory;

  private TestCa ca;
  private Issued first;
  private Issued second;
  private long nowNanos;

  @BeforeEach
  void issue() throws IOException {
    ca = new TestCa(directory, "ca");
    first = ca.issue("first");
    second = ca.issue("second");
  }

  @ParameterizedTest
  @EnumSource(names = {"rsa2048", "ed25519"})
  void key_of_another_algorithm_is_accepted_with_its_own_certificate_only(Algorithm algorithm)
      throws IOException {
    Issued other = ca.issue("other", algorithm);
    assertThat(subject(server(other))).isEqualTo("CN=other");
    assertThatThrownBy(() -> PemTls.server(first.certificate(), other.key()))
        .hasMessageContaining("other.key is not the key");
  }

  @Interop
  @ParameterizedTest
  @ValueSource(strings = {"ec -pkeyopt ec_paramgen_curve:P-256", "rsa:2048", "ed25519"})
  void files_of_openssl_are_accepted(String algorithm) throws IOException {
    String command =
        "%s req -config /dev/null -x509 -nodes -subj /CN=own -out own.pem -keyout own.key -newkey %s"
            .formatted(RealProgram.OPENSSL.path(), algorithm);
    Process openssl = new ProcessBuilder(command.split(" ")).directory(directory.toFile()).start();
    assertThat(openssl.onExit().join().exitValue()).isZero();
    Issued own = new Issued(directory.resolve("own.pem"), directory.resolve("own.key"));
    assertThat(handshake(PemTls.client(own.certificate()).context().createSSLEngine(), server(own)))
        .isEqualTo("CN=own");
  }

  @Test
  void key_and_certificate_may_share_a_file() throws IOException {
    Files.writeString(
        first.key(), Files.readString(first.key()) + Files.readString(first.certificate()));
    assertThat(subject(PemTls.server(first.key(), first.key()))).isEqualTo("CN=first");
  }

  @Test
  void unusable_file_is_named_at_the_start() {
    assertThatThrownBy(() -> PemTls.client(directory.resolve("absent")))
        .hasMessageEndingWith("absent: it does not exist");
    assertThatThrownBy(() -> PemTls.client(first.key()))
        .hasMessage(first.key() + " has no certificate in PEM format");
    assertThatThrownBy(() -> PemTls.client(Files.write(first.key(), new byte[2 << 20])))
        .hasMessageContaining("more than 1048576 bytes");
  }

  @Test
  void key_in_place_of_its_file_name_is_not_shown() throws IOException {
    Path key = Path.of(String.join(" ", Files.readAllLines(first.key())));

    assertThatThrownBy(() -> PemTls.server(first.certificate(), key))
        .hasNoCause()
        .hasMessageContaining("looks like a key")
        .hasMessageNotContaining("PRIVATE KEY");
  }

  @Test
  void files_are_reloaded_after_a_second_even_with_the_same_modification_time() throws IOException {
    PemTls server = server(first);
    overwrite(first.certificate(), second.certificate());
    overwrite(first.key(), second.key());
    assertThat(subject(server)).isEqualTo("CN=first");
    assertThat(subjectLater(server)).isEqualTo("CN=second");
  }

  @Test
  void previous_certificate_stays_until_a_renewal_is_complete() throws IOException {
    PemTls server = server(first);
    String chain = Files.readString(second.certificate()) + Files.readString(ca.file());
    Files.delete(first.key());
    assertThat(subjectLater(server)).as("no key").isEqualTo("CN=first");
    Files.writeString(first.key(), Files.readString(second.key()).substring(0, 100));
    assertThat(subjectLater(server)).as("half a key").isEqualTo("CN=first");
    overwrite(first.key(), second.key());
    assertThat(subjectLater(server)).as("new key, old certificate").isEqualTo("CN=first");
    for (int length : new int[] {0, 100, chain.length() - 100}) {
      Files.writeString(first.certificate(), chain.substring(0, length));
      assertThat(subjectLater(server)).as("%d bytes of the chain", length).isEqualTo("CN=first");
    }
    Files.writeString(first.certificate(), chain);
    assertThat(subjectLater(server)).isEqualTo("CN=second");
  }

  @Test
  @Interop // requires symbolic links
  void swap_of_a_kubernetes_secret_volume_is_followed() throws IOException {
    mount("..1", first);
    PemTls server =
        server(new Issued(link("tls.crt", "..data/tls.crt"), link("tls.key", "..data/tls.key")));
    mount("..2", second);
    assertThat(subjectLater(server)).isEqualTo("CN=second");
  }

  @Test
  void client_presents_its_certificate_and_trusts_only_the_authority() throws IOException {
    SSLContext client = mutual(ca.file(), second).context();
    SSLEngine server = mutual(ca.file(), first).serverEngine();
    server.setNeedClientAuth(true);
    assertThat(handshake(client.createSSLEngine(), server)).isEqualTo("CN=first");
    assertThat(server.getSession().getPeerPrincipal().getName()).isEqualTo("CN=second");
    PemTls stranger = server(new TestCa(directory, "other").issue("stranger"));
    assertThatThrownBy(() -> handshake(client.createSSLEngine(), stranger))
        .isInstanceOf(SSLException.class);
  }

  @Test
  void context_stops_trusting_a_removed_authority_and_resumes_no_session() throws IOException {
    PemTls server = server(first);
    SSLContext client = mutual(ca.file(), second).context();
    assertThat(handshake(client.createSSLEngine("first", 1), server)).isEqualTo("CN=first");
    overwrite(ca.file(), new TestCa(directory, "other").file());
    nowNanos += 1_000_000_000;
    assertThatThrownBy(() -> handshake(client.createSSLEngine("first", 1), server))
        .isInstanceOf(SSLException.class);
  }

  private PemTls server(Issued files) throws IOException {
    return new PemTls(null, files.certificate(), files.key(), () -> nowNanos);
  }

  private PemTls mutual(Path trusted, Issued files) throws IOException {
    return new PemTls(trusted, files.certificate(), files.key(), () -> nowNanos);
  }

  private static void overwrite(Path file, Path source) throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    Files.setLastModifiedTime(Files.write(file, Files.readAllBytes(source)), modified);
  }

  /** Updates the files the same way as the kubelet's AtomicWriter. */
  private void mount(String version, Issued files) throws IOException {
    Path folder = Files.createDirectory(directory.resolve(version));
    Files.copy(files.certificate(), folder.resolve("tls.crt"));
    Files.copy(files.key(), folder.resolve("tls.key"));
    Files.move(link("..data_tmp", version), directory.resolve("..data"), ATOMIC_MOVE);
  }

  private Path link(String name, String target) throws IOException {
    return Files.createSymbolicLink(directory.resolve(name), Path.of(target));
  }

  private String subjectLater(PemTls server) throws IOException {
    nowNanos += 1_000_000_000;
    return subject(server);
  }

  private String subject(PemTls server) throws IOException {
    return handshake(PemTls.client(ca.file()).context().createSSLEngine(), server);
  }

  static String handshake(SSLEngine client, PemTls server) throws SSLException {
    return handshake(client, server.serverEngine());
  }

  /** Performs a handshake and returns the subject of the server's certificate. */
  private static String handshake(SSLEngine client, SSLEngine server) throws SSLException {
    client.setUseClientMode(true);
    ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
    for (int records = 0; records < 20; records++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
    return client.getSession().getPeerPrincipal().getName();
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 15));
    in.compact();
    Runnable task = engine.getDelegatedTask();
    if (task != null) {
      task.run();
    }
    engine.wrap(ByteBuffer.allocate(0), out);
  }
}
