package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.common.KeyFileException;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.tls.PemTls;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.access.Permissions;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.cli.Agents;
import io.paceline.sidecar.cli.PacelineCommand;
import io.paceline.sidecar.http.HttpSecurity;
import io.paceline.sidecar.http.HttpServer;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import io.paceline.testing.Secrets;
import io.paceline.testing.TestCa;
import io.paceline.testing.agent.InProcessCommand;
import io.paceline.testing.agent.PacelineJar.Result;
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
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpOptionsTest {
  private static final InetSocketAddress LOOPBACK =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir private Path directory;

  @Test
  @Promise("T1")
  void api_is_served_by_tls_with_the_operators_certificate() throws Exception {
    var ca = new TestCa(directory, "ca");
    TestCa.Issued issued = ca.issue("a");
    try (HttpServer server =
        HttpServer.start(
            LOOPBACK,
            call -> CompletableFuture.completedStage(HttpReply.text(200, "[]")),
            tls(issued.certificate(), issued.key()),
            new Faults(HttpServer.class),
            new HeapBudget())) {
      URI uri = URI.create("https://127.0.0.1:" + server.address().getPort() + "/v1/x");
      HttpsURLConnection connection = (HttpsURLConnection) uri.toURL().openConnection();
      connection.setSSLSocketFactory(PemTls.client(ca.file()).context().getSocketFactory());
      assertThat(new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .isEqualTo("[]");
      String address = "https://127.0.0.1:" + server.address().getPort();
      List<String> command = List.of("members", "--json", "--http-addr", address);
      assertThat(PacelineCommand.run(with(command, "--http-ca-file", ca.file().toString())))
          .isZero();
      Path stranger = new TestCa(directory, "stranger").file();
      Result refused =
          InProcessCommand.start(with(command, "--http-ca-file", stranger.toString())).finish();
      assertThat(refused.err())
          .contains("issuer is not trusted", "the CAs in " + stranger)
          .doesNotContain("PKIX");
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
  @Promise("H2")
  void a_secret_file_that_other_users_can_write_is_rejected() throws Exception {
    Path key = file("key", "PRIVATE KEY", new byte[100], "rw-rw-r--");
    assertThatThrownBy(() -> tls(key, key))
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("chmod 600");
    Path tokens = file("tokens", "X", new byte[100], "rw-rw-rw-");
    assertThat(Agents.error(4, "--allow-unencrypted --http-tokens " + tokens))
        .contains("tokens file", "chmod o-w");
  }

  @Test
  @Interop
  @Promise("H2")
  void a_tls_key_with_the_mode_of_a_mounted_secret_works() throws Exception {
    TestCa.Issued issued = new TestCa(directory, "ca").issue("a");
    Files.setPosixFilePermissions(issued.key(), PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(tls(issued.certificate(), issued.key()).tls()).isPresent();
  }

  @Test
  void file_that_holds_no_key_or_no_hash_is_rejected_without_being_shown() throws Exception {
    Path noise = Secrets.write(directory.resolve("noise"), "a5ecret");
    assertThatThrownBy(() -> tls(noise, noise))
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("noise has no certificate")
        .hasMessageNotContaining("a5ecret");
    assertThat(Agents.error(4, "--allow-unencrypted --http-tokens " + noise))
        .contains("line 1: expected NAME sha256:HASH PERMISSIONS")
        .doesNotContain("a5ecret");
  }

  @Test
  @Promise("T3")
  void tokens_need_an_enforced_gossip_key_or_the_operators_consent() throws IOException {
    Path tokens =
        Secrets.write(
            directory.resolve("tokens"), HttpTokens.line("ops", "secret", Permissions.OPERATE));
    Path key =
        Secrets.write(directory.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    for (String restriction : List.of("--http-tokens " + tokens, "--http-anonymous read")) {
      String flags = "--node a --bind 127.0.0.1 " + restriction;
      assertThat(Agents.error(7, flags)).contains("--key-file", "--allow-unencrypted");
      assertThat(Agents.error(7, flags + " --encryption accept --key-file " + key))
          .contains("set --encryption to require");
      Agent.check(Agents.options(flags + " --key-file " + key));
      Agent.check(Agents.options(flags + " --allow-unencrypted"));
    }
  }

  @Test
  void tokens_that_can_be_bypassed_or_overheard_cause_a_warning() throws IOException {
    InetAddress network = InetAddress.getByName("10.0.0.1");
    assertThat(Agents.options("--http-tokens t").tokenWarnings(LOOPBACK.getAddress()))
        .singleElement()
        .asString()
        .contains("--key-file");
    assertThat(Agents.options("--http-anonymous read").tokenWarnings(network))
        .singleElement()
        .asString()
        .contains("--key-file");
    assertThat(Agents.options("--http-tokens t --key-file k").tokenWarnings(network))
        .singleElement()
        .asString()
        .contains("--http-cert-file");
    assertThat(
            Agents.options("--http-tokens t --key-file k --http-cert-file c")
                .tokenWarnings(network))
        .isEmpty();
    assertThat(Agents.options("").tokenWarnings(LOOPBACK.getAddress())).isEmpty();
  }

  private static HttpSecurity tls(Path certificate, Path key) throws IOException {
    return security("--http-cert-file", certificate.toString(), "--http-key-file", key.toString());
  }

  private static HttpSecurity security(String... words) throws IOException {
    return Agents.options(String.join(" ", words)).httpSecurity(LOOPBACK.getAddress());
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
