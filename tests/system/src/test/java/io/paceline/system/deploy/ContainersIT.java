package io.paceline.system.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.DockerEngine;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import io.paceline.testing.agent.Dig;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testkit.PacelineContainer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.ExecConfig;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Builds and runs the shipped Dockerfile. */
@EnabledOnJre(value = JRE.JAVA_25, disabledReason = "the image brings a Java of its own")
@Interop
class ContainersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Path ROOT = Repository.ROOT;

  /** The container memory limit. The agent must fit within it without any JVM tuning. */
  private static final long MEMORY_BYTES = 96 << 20;

  @Test
  void sidecars_and_serf_in_containers_drop_the_service_of_one_that_is_killed() throws Exception {
    DockerEngine.require();
    makeBaseImage();
    String image =
        new ImageFromDockerfile("paceline", false)
            .withFileFromPath("Dockerfile", ROOT.resolve("deploy/docker/Dockerfile"))
            .withFileFromPath("deploy/launcher", ROOT.resolve("deploy/launcher"))
            .withFileFromPath("sidecar/target/paceline.jar", PacelineJar.path())
            .get();
    try (Network network = Network.newNetwork();
        PacelineContainer a = sidecar(image, network, "a");
        PacelineContainer b = sidecar(image, network, "b");
        PacelineContainer c = sidecar(image, network, "c");
        GenericContainer<?> serf = serf(network)) {
      // Wait for a log line instead of readiness: b starts before its seed's hostname resolves, so
      // it can't become ready yet.
      b.waitingFor(Wait.forLogMessage(".* is up: .*", 1));
      List.of(b, a, c, serf).forEach(GenericContainer::start);
      assertUsesEpoll(a);
      ClassArchives.assertMapped(pid(a));
      assertOperatorsOptionsApply(a);
      byte[] authorities =
          a.copyFileFromContainer("/etc/ssl/certs/ca-certificates.crt", InputStream::readAllBytes);
      assertThat(new String(authorities, UTF_8)).contains("BEGIN CERTIFICATE");
      byte[] copyright =
          a.copyFileFromContainer("/usr/share/doc/libc6/copyright", InputStream::readAllBytes);
      assertThat(new String(copyright, UTF_8)).contains("GNU Lesser General Public");
      tool(b, "register", "--name", "web", "--port", "8001");
      tool(c, "register", "--name", "web", "--port", "8002", "--tag", "Zürich");
      await().atMost(TIMEOUT).until(() -> ports(a), List.of("8001", "8002")::equals);
      assertAnswersAtMappedPorts(a);
      await().atMost(TIMEOUT).until(() -> members(serf, "alive"), alive -> alive == 4);

      b.getDockerClient().killContainerCmd(b.getContainerId()).exec();

      await().atMost(TIMEOUT).until(() -> ports(a), List.of("8002")::equals);
      await().atMost(TIMEOUT).until(() -> members(serf, "failed"), failed -> failed == 1);
      // Serf listens on 0.0.0.0 here, and so announces an IPv4-mapped address.
      assertThat(serf.getLogs()).doesNotContain("Conflicting address");
    }
  }

  /** Images cannot be pulled, so the base image is built from the local JDK. */
  private static void makeBaseImage() {
    // Import with curl. Testcontainers would gzip all 280 MB as a build context, and its Docker
    // client's import command is broken.
    PacelineJar.Result result =
        PacelineJar.finish(
            new ProcessBuilder(
                RealProgram.CURL.path().toString(),
                "--fail-with-body",
                "-XPOST",
                "--unix-socket",
                DockerClientFactory.instance().getTransportConfig().getDockerHost().getPath(),
                "--upload-file",
                RealProgram.JDK_ROOT.path().toString(),
                "http://localhost/images/create?fromSrc=-&repo=eclipse-temurin&tag=25-jdk"
                    + "&changes=ENV+JAVA_HOME=/opt/java/openjdk+PATH=/opt/java/openjdk/bin:/usr/bin"));
    assertThat(result.out()).as(result.err()).contains("sha256:");
  }

  private static PacelineContainer sidecar(String image, Network network, String name) {
    return new PacelineContainer(image)
        .withNetwork(network)
        .withNetworkAliases(name)
        .withCreateContainerCmdModifier(
            create -> create.getHostConfig().withMemory(MEMORY_BYTES).withReadonlyRootfs(true))
        .withEnv("PACELINE_NODE", name)
        .withSeeds("a");
  }

  private static void assertAnswersAtMappedPorts(PacelineContainer agent) throws IOException {
    try (InputStream body =
        agent.httpUri().resolve("/v1/catalog/service/web").toURL().openStream()) {
      assertThat(new String(body.readAllBytes(), UTF_8)).contains("8001", "8002", "Zürich");
    }
    SimpleResolver resolver = new SimpleResolver(agent.dnsAddress());
    resolver.setTCP(true);
    Name name = Name.fromString("web.service.consul.");
    Message query = Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.SRV, DClass.IN));
    assertThat(resolver.send(query).getSection(Section.ANSWER)).hasSize(2);
  }

  private static GenericContainer<?> serf(Network network) {
    return new GenericContainer<>(DockerEngine.imageOf(RealProgram.SERF))
        .withNetwork(network)
        .withCommand("agent", "-node=serf", "-profile=local", "-retry-join=a")
        .waitingFor(Wait.forLogMessage(".*Log data will now stream.*", 1));
  }

  private static void tool(GenericContainer<?> sidecar, String... words) throws Exception {
    String[] command = new String[words.length + 1];
    command[0] = "paceline";
    System.arraycopy(words, 0, command, 1, words.length);
    ExecResult result = sidecar.execInContainer(command);
    assertThat(result.getExitCode()).as(result.toString()).isZero();
  }

  private static List<String> ports(GenericContainer<?> sidecar) {
    String ip =
        sidecar.getContainerInfo().getNetworkSettings().getNetworks().values().stream()
            .findFirst()
            .orElseThrow()
            .getIpAddress();
    return new Dig()
        .answer(new String[] {ip, "8600"}, "web.service.consul", "SRV").stream()
            .map(srv -> srv.split(" ")[2])
            .sorted()
            .toList();
  }

  /**
   * Asserts that the agent loaded the epoll transport. Netty silently falls back to NIO if the
   * native library is missing a dependency.
   */
  private static void assertUsesEpoll(GenericContainer<?> sidecar) throws IOException {
    assertThat(Files.readString(Path.of("/proc", Long.toString(pid(sidecar)), "maps")))
        .as("libraries that the agent has loaded; its log: %s", sidecar.getLogs())
        .contains("netty_transport_native_epoll");
  }

  private static long pid(GenericContainer<?> container) {
    return Objects.requireNonNull(container.getContainerInfo().getState().getPidLong());
  }

  private static void assertOperatorsOptionsApply(GenericContainer<?> sidecar) throws Exception {
    String options = "-XX:MaxRAM=1000m -XX:MaxRAMPercentage=80 -XX:+PrintFlagsFinal ";
    ExecConfig version =
        ExecConfig.builder()
            .command(new String[] {"paceline", "version"})
            .envVars(Map.of("JDK_JAVA_OPTIONS", options + ClassArchives.LOG_OPTION))
            .build();
    String out = sidecar.execInContainer(version).getStdout();
    assertThat(out).containsPattern(" MaxHeapSize += 838860800 ");
    ClassArchives.assertLoaded(out);
  }

  private static long members(GenericContainer<?> serf, String status) throws Exception {
    return serf.execInContainer("/program", "members", "-status=" + status)
        .getStdout()
        .lines()
        .count();
  }
}
