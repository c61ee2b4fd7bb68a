package io.paceline.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import io.paceline.testing.TestCa;
import io.paceline.testing.TestCa.Issued;
import io.paceline.testing.agent.CheckedApplication;
import io.paceline.testing.agent.Dig;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.PacelineJar.Result;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Exercises rarely used features to check that packaging hasn't stripped them. The launcher's Java
 * runtime includes only selected modules.
 */
@EnabledOnJre(value = JRE.JAVA_25, disabledReason = "the launcher brings a Java of its own")
@Interop
class LauncherIT {

  private static final Path JDK_CAS =
      Path.of(System.getProperty("java.home"), "lib/security/cacerts");

  @TempDir static Path directory;

  private static List<String> launcher;

  @BeforeAll
  static void build() {
    RealProgram.STRIP.path();
    Path folder = directory.resolve("paceline");
    Path script = Repository.ROOT.resolve("deploy/launcher/build");
    ProcessBuilder build =
        new ProcessBuilder(script.toString(), PacelineJar.path().toString(), folder.toString());
    build.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Result result = PacelineJar.finish(build);
    assertThat(result.exitCode()).as(result.err()).isZero();
    launcher = List.of(folder.resolve("bin").resolve("paceline").toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-XX:MaxRAM=96m", "-XX:MaxRAM=256g", "-XX:+UseG1GC", "-Xmn32m"})
  void the_agent_and_the_commands_use_their_archives(String option) {
    String options = option + " " + ClassArchives.LOG_OPTION;
    ClassArchives.assertLoaded(run(options, "version").out());
    ClassArchives.assertLoaded(run(options, "agent", "--help").out());
  }

  /** A JVM lists resolved constants only when it exits. */
  @Test
  void the_training_is_complete() throws IOException {
    assertThat(Files.readAllLines(directory.resolve("paceline/lib/classes.classlist")))
        .anyMatch(line -> line.startsWith("@cp io/paceline/dns/"))
        .anyMatch(line -> line.startsWith("@cp io/paceline/gossip/internal/replication/"));
  }

  @Test
  void an_unusable_archive_changes_no_output(@TempDir Path copy) {
    // The copy of the jar has a new modification time.
    PacelineJar.succeed(new ProcessBuilder("cp", "-R", directory + "/paceline", copy.toString()));
    String paceline = copy + "/paceline/bin/paceline";

    Result result = PacelineJar.finish(PacelineJar.process(List.of(paceline, "version", "--json")));

    assertThat(result).isEqualTo(new Result(0, run("", "version", "--json").out(), ""));
  }

  @ParameterizedTest
  @CsvSource({
    "-XX:MaxRAM=1000m, MaxHeapSize, 629145600",
    "-XX:MaxRAM=1000m -XX:MaxRAMPercentage=80, MaxHeapSize, 838860800",
    "-XX:MaxRAM=100m, MaxHeapSize, 62914560",
    "-Xms64m, InitialHeapSize, 67108864",
    "-XX:MaxRAM=8g -XX:ActiveProcessorCount=8, UseSerialGC, true",
    "-XX:ActiveProcessorCount=1, TieredStopAtLevel, 4",
  })
  void the_operators_jvm_options_override_ours(String options, String flag, String value) {
    String flags = run(options + " -XX:+PrintFlagsFinal", "agent", "--help").out();
    assertThat(flags).containsPattern(" " + flag + " += " + value + " ");
  }

  @Test
  void the_runtime_has_no_cas_of_the_build_machine() {
    assertThat(directory.resolve("paceline/lib/security/cacerts")).doesNotExist();
  }

  @Test
  void checks_and_commands_trust_the_hosts_cas_unless_the_operator_has_a_trust_store(
      @TempDir Path files) throws IOException {
    TestCa ca = new TestCa(files, "company");
    Issued issued = ca.issue("localhost");
    String trust = "SSL_CERT_FILE=" + ca.file();
    String[] tls = {
      "--http-cert-file",
      issued.certificate().toString(),
      "--http-key-file",
      issued.key().toString()
    };
    try (RunningAgent agent =
        RunningAgent.start(List.of("env", trust, launcher.getFirst()), files, "tls", tls)) {
      String url = "https://" + agent.http().replace("127.0.0.1", "localhost");
      Function<String, ProcessBuilder> with =
          line -> PacelineJar.process(List.of(line.replace("@", launcher.getFirst()).split(" ")));
      String command = "env " + trust + " PACELINE_HTTP_ADDR=" + url;

      PacelineJar.succeed(
          with.apply(command + " @ register --name a --port 1 --check " + url + "/healthz"));
      await()
          .until(
              () -> PacelineJar.succeed(with.apply(command + " @ services")).contains("passing"));

      String own = " JDK_JAVA_OPTIONS=-Djavax.net.ssl.trustStore=" + JDK_CAS;
      for (String other : List.of(" SSL_CERT_FILE=", own)) {
        assertThat(PacelineJar.finish(with.apply(command + other + " @ members")).err())
            .contains("the certificate's issuer is not trusted");
      }
    }
  }

  @Test
  void archive_has_the_classes_that_encrypted_gossip_needs() throws IOException {
    assertThat(Files.readAllLines(directory.resolve("paceline/lib/classes.classlist")))
        .contains("com/sun/crypto/provider/GaloisCounterMode");
  }

  @Test
  void writes_utf_8_without_a_locale() throws IOException {
    Path config = Files.writeString(directory.resolve("umlaut.yaml"), "zürich: true");
    var command = new ProcessBuilder(launcher.get(0), "agent", "--config", config.toString());
    command.environment().put("LC_ALL", "C");
    assertThat(PacelineJar.finish(command).err()).contains("zürich");
  }

  @Test
  void reads_a_service_file_whose_name_the_locale_cannot_decode(@TempDir Path services)
      throws IOException {
    Files.writeString(services.resolve("bücher.yaml"), "mistake: true");
    var command =
        new ProcessBuilder(launcher.get(0), "validate", "--service-dir", services.toString());
    command.environment().put("LC_ALL", "C");
    assertThat(PacelineJar.finish(command).err()).contains("ignoring [mistake]");
  }

  @Test
  void an_argument_is_never_garbled_by_the_locale() {
    var command = new ProcessBuilder(launcher.get(0), "validate", "--tag", "city=Zürich");
    command.environment().keySet().removeAll(List.of("LANG", "LC_CTYPE", "LC_ALL"));
    assertThat(PacelineJar.succeed(command)).contains("Zürich");

    command.environment().put("LC_ALL", "C");
    assertThat(PacelineJar.finish(command).err()).contains("LC_ALL=C.UTF-8");
  }

  @Test
  void registers_with_consul_over_tls() throws IOException {
    ConsulProcess.tls(directory, "ca", "create");
    ConsulProcess.tls(directory, "cert", "create", "-server");
    int https = Ports.free();
    String authority = directory.resolve("consul-agent-ca.pem").toString();
    String tls =
        "cert_file=\"%s/dc1-server-consul-0.pem\" key_file=\"%1$s/dc1-server-consul-0-key.pem\""
            .formatted(directory);
    try (ConsulProcess consul =
            ConsulProcess.startDev("-hcl=ports{https=" + https + "} tls{https{" + tls + "}}");
        RunningAgent agent =
            RunningAgent.start(
                launcher,
                directory,
                "a",
                "--consul",
                "https://localhost:" + https,
                "--consul-ca-file",
                authority)) {
      assertThat(agent.cli("register", "--name", "web", "--port", "80").exitCode()).isZero();
      await().until(() -> consul.get("/v1/catalog/service/web").contains("\"ServicePort\": 80"));
    }
  }

  @Test
  void shows_its_threads_its_heap_and_a_recording() throws IOException {
    try (RunningAgent agent = RunningAgent.start(launcher, directory, "b", "--diagnostics")) {
      assertThat(debug(agent, "threads")).contains("\"paceline-http");
      assertThat(debug(agent, "heap")).contains("java.lang.String");
      assertThat(debug(agent, "jfr?seconds=1")).startsWith("FLR"); // the JFR magic number
    }
  }

  /** The agent falls back to NIO silently, so this test looks at the libraries it has loaded. */
  @Test
  void uses_epoll_without_a_temporary_directory_and_says_that_a_recording_needs_one()
      throws IOException {
    var program = List.of("env", "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=/proc/none", launcher.get(0));
    try (RunningAgent agent = RunningAgent.start(program, directory, "native", "--diagnostics")) {
      assertThat(new Dig().answer(agent.dns(), "native.node.consul", "A")).hasSize(1);
      assertThat(Files.readString(Path.of("/proc/" + agent.pid() + "/maps")))
          .contains("netty_transport_native_epoll");
      ClassArchives.assertMapped(agent.pid());
      assertThat(Http.send("GET", agent.url("/debug/jfr"), "").body())
          .contains("needs to write to /proc/none");
    }
  }

  @Test
  void checks_by_tls_and_udp() throws Exception {
    try (CheckedApplication shop = new CheckedApplication();
        RunningAgent agent = RunningAgent.start(launcher, directory, "checking")) {
      shop.register(agent, "200ms");
      shop.awaitPassing(agent);
    }
  }

  @Test
  @Extended
  @Tag("deploy")
  void debian_package_is_installed_upgraded_and_removed() throws IOException {
    try (InitSystem host = InitSystem.boot(directory, "debian")) {
      host.copy(debianPackage(), "/opt/paceline.deb");
      assertThat(host.sh("dpkg -i /opt/paceline.deb")).contains("systemctl enable --now paceline");
      assertThat(host.property("ActiveState")).isEqualTo("inactive");
      assertUsesArchives(host);
      host.sh("paceline keygen --file /etc/paceline/keyring.json");
      host.sh("chown paceline /etc/paceline/keyring.json");
      host.sh(
          "sed -i 's/^join:.*/node: packaged/; s/0.0.0.0/127.0.0.1/' /etc/paceline/paceline.yaml");
      host.sh("systemctl enable --now paceline");
      String first = awaitAgent(host);

      host.sh("dpkg -i /opt/paceline.deb");
      assertThat(awaitAgent(host)).isNotEqualTo(first);
      assertUsesArchives(host);

      host.sh("echo 'no-such-option: 1' >>/etc/paceline/paceline.yaml");
      assertThat(host.run("dpkg", "-i", "/opt/paceline.deb").exitCode()).isNotZero();
      host.sh("sed -i /no-such-option/d /etc/paceline/paceline.yaml && dpkg -i /opt/paceline.deb");
      assertThat(host.property("ActiveState")).isEqualTo("active");

      host.sh("dpkg --remove paceline");
      assertThat(host.property("ActiveState")).isEqualTo("inactive");
      await()
          .until(() -> host.sh("journalctl -u paceline | tail -n 8").contains("left the cluster"));
      assertThat(installedFiles(host))
          .contains("paceline.yaml", "/var/lib/paceline")
          .doesNotContain("/usr/");
      host.sh("dpkg --purge paceline");
      assertThat(installedFiles(host).lines())
          .containsExactly("/etc/paceline", "/etc/paceline/keyring.json");
    }
  }

  @Test
  @Extended
  @Tag("deploy")
  void tarball_is_installed_upgraded_and_rolled_back_beside_a_running_agent() throws IOException {
    Result built =
        PacelineJar.finish(
            new ProcessBuilder(
                Repository.ROOT + "/deploy/tarball/build",
                directory + "/paceline",
                directory.toString()));
    assertThat(built.exitCode()).as(built.err()).isZero();
    try (InitSystem host = InitSystem.boot(directory, "tarball")) {
      host.copy(Path.of(built.out().strip()), "/opt/paceline.gz");
      host.sh("cd /tmp && tar -xzf /opt/paceline.gz && paceline/install");
      assertThat(host.property("ActiveState")).isEqualTo("inactive");
      host.sh("echo 'node: packaged' >/etc/paceline/paceline.yaml");
      host.sh("systemctl enable --now paceline");
      assertUsesArchives(host);
      host.sh("paceline register --name web --port 80");
      String first = host.sh("readlink /opt/paceline");

      host.sh("echo '# another version' >>/tmp/paceline/systemd/paceline.service");
      host.sh("echo 'no-such-option: 1' >>/etc/paceline/paceline.yaml");
      String process = host.property("MainPID");
      assertThat(host.run("/tmp/paceline/install").err()).contains("was not changed");
      assertThat(host.property("MainPID")).isEqualTo(process);
      assertThat(host.sh("readlink /opt/paceline")).isEqualTo(first);

      host.sh("sed -i /no-such-option/d /etc/paceline/paceline.yaml && /tmp/paceline/install");
      assertThat(host.property("MainPID")).isNotEqualTo(process);
      assertThat(host.sh("readlink /opt/paceline")).isNotEqualTo(first);

      host.sh("/opt/paceline.previous/install");
      assertThat(host.sh("readlink /opt/paceline")).isEqualTo(first);
      assertThat(host.sh("paceline services")).contains("web");
    }
  }

  private static Result run(String jvmOptions, String... words) {
    ProcessBuilder command = PacelineJar.process(launcher);
    command.command(Stream.concat(launcher.stream(), Stream.of(words)).toList());
    command.environment().put("JDK_JAVA_OPTIONS", jvmOptions);
    return PacelineJar.finish(command);
  }

  private static void assertUsesArchives(InitSystem host) {
    String paceline =
        "runuser -u paceline -- env JDK_JAVA_OPTIONS=" + ClassArchives.LOG_OPTION + " paceline ";
    ClassArchives.assertLoaded(host.sh(paceline + "version"));
    ClassArchives.assertLoaded(host.sh(paceline + "agent --help"));
  }

  private static Path debianPackage() {
    RealProgram.DPKG_SHLIBDEPS.path();
    ProcessBuilder build =
        new ProcessBuilder(
            Repository.ROOT + "/deploy/debian/build",
            directory + "/paceline",
            directory.toString());
    build.environment().put("DPKG_DEB_COMPRESSOR_TYPE", "none"); // xz is slow
    Result result = PacelineJar.finish(build);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return Path.of(result.out().strip());
  }

  /** Waits for the agent to come up and returns its process ID. */
  private static String awaitAgent(InitSystem host) {
    await().until(() -> host.run("paceline", "members").out().contains("packaged"));
    return host.property("MainPID");
  }

  private static String installedFiles(InitSystem host) {
    return host.sh("find /etc /usr/bin /usr/lib /var/lib -maxdepth 4 -path '*paceline*'");
  }

  private static String debug(RunningAgent agent, String what) throws IOException {
    return Http.get(agent.url("/debug/" + what));
  }
}
