package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.gossip.transport.Faults;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.server.HttpServer;
import io.paceline.sidecar.cli.PacelineCommand;
import io.paceline.sidecar.secrets.KeyFileException;
import io.paceline.sidecar.secrets.TlsFiles;
import io.paceline.testing.Interop;
import io.paceline.testing.Secrets;
import io.paceline.testing.TestCa;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpSettingsTest {
  private static final InetSocketAddress LOOPBACK =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir private Path directory;

  @Test
  void api_is_served_by_tls_with_the_operators_certificate() throws Exception {
    var ca = new TestCa(directory, "ca");
    TestCa.Issued issued = ca.issue("a");
    HttpSettings settings = tls(issued.certificate(), issued.key());
    try (HttpServer server =
        HttpServer.start(
            LOOPBACK,
            call -> CompletableFuture.completedStage(HttpReply.text(200, call.path())),
            settings.security(),
            new Faults(HttpServer.class))) {
      URI uri = URI.create("https://127.0.0.1:" + server.address().getPort() + "/v1/x");
      HttpsURLConnection connection = (HttpsURLConnection) uri.toURL().openConnection();
      connection.setSSLSocketFactory(PemTls.client(ca.file()).context().getSocketFactory());
      assertThat(new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .isEqualTo("/v1/x");
      String address = "https://127.0.0.1:" + server.address().getPort();
      List<String> command = List.of("members", "--json", "--http-addr", address);
      assertThat(PacelineCommand.run(with(command, "--http-ca-file", ca.file().toString())))
          .isZero();
      assertThat(PacelineCommand.run(command)).isEqualTo(5); // the certificate is not trusted
    }
  }

  private static List<String> with(List<String> words, String... more) {
    List<String> all = new ArrayList<>(words);
    all.addAll(List.of(more));
    return all;
  }

  @Test
  @Interop
  void secret_that_others_may_read_is_rejected() throws Exception {
    Path key = file("key", "PRIVATE KEY", new byte[100], "rw-r--r--");
    assertThatThrownBy(() -> tls(key, key).security())
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("chmod 600");
    Path token = file("token", "X", new byte[100], "rw-rw----");
    assertThatThrownBy(() -> token(token).security())
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("token file")
        .hasMessageContaining("chmod 600");
  }

  @Test
  @Interop
  void group_may_read_a_tls_key_only_if_root_owns_it() throws Exception {
    TestCa.Issued issued = new TestCa(directory, "ca").issue("a");
    HttpSettings settings = tls(issued.certificate(), issued.key());
    Files.setPosixFilePermissions(issued.key(), PosixFilePermissions.fromString("r--r-----"));
    if (Files.getAttribute(issued.key(), "unix:uid").equals(0)) {
      assertThat(settings.security().tls()).isPresent();
      Files.setAttribute(issued.key(), "unix:uid", 1);
    }
    assertThatThrownBy(settings::security).hasMessageContaining("chmod 600");
  }

  @Test
  void file_that_holds_no_key_or_too_short_a_token_is_rejected_without_being_shown()
      throws Exception {
    Path noise = Secrets.write(directory.resolve("noise"), "a5ecret");
    assertThatThrownBy(() -> tls(noise, noise).security())
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("noise has no certificate")
        .hasMessageNotContaining("a5ecret");
    assertThatThrownBy(() -> token(noise).security())
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("at least 16 characters")
        .hasMessageNotContaining("a5ecret");
  }

  private static HttpSettings tls(Path certificate, Path key) {
    return new HttpSettings(
        LOOPBACK,
        Optional.empty(),
        Optional.of(new TlsFiles(certificate, key)),
        CheckTargets.THIS_HOST,
        false);
  }

  private static HttpSettings token(Path file) {
    return new HttpSettings(
        LOOPBACK, Optional.of(file), Optional.empty(), CheckTargets.THIS_HOST, false);
  }

  private Path file(String name, String type, byte[] content, String permissions)
      throws IOException {
    String pem =
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(type, Base64.getMimeEncoder().encodeToString(content), type);
    Path file = Files.writeString(directory.resolve(name), pem);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }
}
