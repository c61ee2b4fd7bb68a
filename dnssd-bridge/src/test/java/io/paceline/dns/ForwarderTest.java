package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.MarkdownPage;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.SystemdResolved;
import io.paceline.testing.fakes.FakeSource;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests Paceline behind common DNS forwarders, configured as in docs/guide/dns.md. One service has
 * 500 instances, and one has instances at host names, which a second server resolves.
 */
@Interop
class ForwarderTest {
  private static final List<String> WEB =
      List.of(
          "1 1 8081 n1.node.dc1.consul.",
          "1 10 8080 0a000005.addr.dc1.consul.",
          "1 3 8083 n3.node.dc1.consul.");

  private static final List<String> NAMED = List.of("1 1 80 n1.node.corp.", "1 1 80 n3.node.corp.");

  private final MarkdownPage guide = MarkdownPage.read("docs/guide/dns.md");
  private final String dig = RealProgram.DIG.path().toString();
  private final int port = Ports.free();
  private final List<Process> started = new ArrayList<>();

  @TempDir Path folder;

  private UnicastServer hosts;
  private UnicastServer server;

  /** Queries a forwarder, and returns the sorted lines of dig's short output. */
  private interface Dig {
    List<String> run(String... arguments) throws IOException, InterruptedException;
  }

  /** Runs both servers on an isolated host. */
  public static void main(String[] args) throws Exception {
    try (UnicastServer hosts = serveHosts(0);
        UnicastServer services = serveServices(DnsConfig.DEFAULT_PORT, hosts)) {
      System.out.println("serving on " + services.address());
      Thread.currentThread().join();
    }
  }

  @BeforeEach
  void startServers() throws IOException {
    hosts = serveHosts(0);
    server = serveServices(0, hosts);
  }

  private static DnsConfig.Builder onPort(int port) {
    return DnsConfig.builder().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  private static UnicastServer serveHosts(int port) throws IOException {
    return UnicastServer.start(
        onPort(port).domain("corp").build(), ConsulVectorCatalog.load().serviceCatalog());
  }

  private static UnicastServer serveServices(int port, UnicastServer hosts) throws IOException {
    // With a TTL, the forwarders cache a CNAME, which must not hide the SRV records.
    DnsConfig config =
        onPort(port)
            .serviceTtls(Map.of("named", Duration.ofMinutes(5)))
            .recursors(List.of("127.0.0.1:" + hosts.address().getPort()))
            .build();
    FakeSource catalog = ConsulVectorCatalog.load();
    for (int i = 0; i < 500; i++) {
      String address = "10.2." + i / 200 + "." + (1 + i % 200);
      catalog.instance(InstanceBuilder.of("large").node("n1").id("i" + i).address(address).port(i));
    }
    for (String host : List.of("n1.node.corp", "n3.node.corp")) {
      catalog.instance(InstanceBuilder.of("named").node("n1").id(host).address(host).port(80));
    }
    return UnicastServer.start(config, catalog.serviceCatalog());
  }

  @AfterEach
  void stop() {
    started.forEach(Process::destroyForcibly);
    server.close();
    hosts.close();
  }

  /** Returns the guide's configuration, and a copy that keeps the host names on this machine. */
  private String example(String heading) {
    String text = guide.block(heading, "text") + "\n";
    return text.replace("8600", String.valueOf(server.address().getPort()))
        + text.replace("8600", String.valueOf(hosts.address().getPort())).replace("consul", "corp");
  }

  private void start(Path program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    File log = folder.resolve("forwarder.log").toFile();
    started.add(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log).start());
  }

  private List<String> dig(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(dig, "@127.0.0.1", "-p", String.valueOf(port), "+short", "+tries=1"));
    command.addAll(List.of(arguments));
    return Output.of(command).lines().sorted().toList();
  }

  private static void assertForwards(Dig dig) throws IOException, InterruptedException {
    Awaitility.await().until(() -> dig.run("_web._tcp.service.consul", "SRV").equals(WEB));
    assertThat(dig.run("_web._tcp.service.consul", "SRV", "+tcp")).isEqualTo(WEB);
    assertThat(dig.run("web.service.consul", "A"))
        .containsExactly("10.0.0.1", "10.0.0.3", "10.0.0.5");
    assertThat(dig.run("web.service.consul", "AAAA")).isEmpty();
    assertThat(dig.run("many.service.consul", "SRV")).hasSize(20);
    for (String type : List.of("A", "SRV")) {
      List<String> found = dig.run("large.service.consul", type);
      assertThat(found).hasSize(100);
      assertThat(dig.run("large.service.consul", type)).isEqualTo(found);
    }
    assertThat(dig.run("0a000005.addr.dc1.consul", "A")).containsExactly("10.0.0.5");
    assertThat(dig.run("_services._dns-sd._udp.service.consul", "PTR"))
        .contains("_web._tcp.service.consul.");
    assertThat(dig.run("missing.service.consul", "A", "+noshort", "+noall", "+comments"))
        .anyMatch(line -> line.contains("status: NXDOMAIN"));
    assertForwardsHostNames(dig);
  }

  private static void assertForwardsHostNames(Dig dig) throws IOException, InterruptedException {
    assertThat(dig.run("named.service.consul", "SRV")).isEqualTo(NAMED);
    assertThat(dig.run("named.service.consul", "A"))
        .isIn(List.of("10.0.0.1", "n1.node.corp."), List.of("10.0.0.3", "n3.node.corp."));
    assertThat(dig.run("_named._tcp.service.consul", "A")).isEmpty();
    assertThat(dig.run("_named._tcp.service.consul", "SRV")).isEqualTo(NAMED);
    assertThat(dig.run("_named._tcp.service.consul", "TXT")).hasSize(2);
    assertThat(dig.run("_named._tcp.service.consul", "PTR")).hasSize(2);
  }

  @Test
  void systemd_resolved_forwards_the_domain() throws Exception {
    try (IsolatedHost host = new IsolatedHost();
        IsolatedHost other = new IsolatedHost()) {
      // The daemon sends no queries unless the host has a routable address.
      host.connect(other, "eth0");
      host.ip("address add 10.99.0.1/24 dev eth0");
      ChildProcess servers = host.start(IsolatedHost.java(ForwarderTest.class));
      Awaitility.await().untilAsserted(() -> assertThat(servers.output()).contains("serving on"));
      SystemdResolved.start(host, guide.block("systemd-resolved", "ini"));
      assertForwards(
          arguments -> {
            Stream<String> command =
                Stream.concat(Stream.of(dig, "@127.0.0.53", "+short"), Stream.of(arguments));
            return host.run(command.toArray(String[]::new)).lines().sorted().toList();
          });
    }
  }

  @Test
  void a_stub_zone_in_unbound_finds_instances_at_host_names_under_the_underscored_name()
      throws Exception {
    startUnbound(example("unbound").replace("forward-", "stub-"));
    Awaitility.await().until(() -> dig("_web._tcp.service.consul", "SRV").equals(WEB));
    assertThat(dig("_named._tcp.service.consul", "SRV")).isEqualTo(NAMED);
  }

  @Test
  void dnsmasq_forwards_the_domain() throws Exception {
    Path config = Files.writeString(folder.resolve("dnsmasq.conf"), example("dnsmasq"));
    start(
        RealProgram.DNSMASQ.path(),
        "--no-daemon",
        "--conf-file=" + config,
        "--user=" + System.getProperty("user.name"),
        "--pid-file=" + folder.resolve("pid"),
        "--no-resolv",
        "--no-hosts",
        "--listen-address=127.0.0.1",
        "--bind-interfaces",
        "--port=" + port);
    assertForwards(this::dig);
  }

  @Test
  void unbound_forwards_the_domain() throws Exception {
    startUnbound(example("unbound"));
    assertForwards(this::dig);
  }

  private void startUnbound(String example) throws IOException {
    Path config = folder.resolve("unbound.conf");
    Files.writeString(
        config,
        """
        server:
          interface: 127.0.0.1@%d
          port: %d
          username: ""
          chroot: ""
          pidfile: ""
          directory: "%s"
          use-syslog: no
        %s
        """
            .formatted(port, port, folder, example));
    start(RealProgram.UNBOUND.path(), "-d", "-c", config.toString());
  }

  @Test
  @Extended // CoreDNS takes minutes to compile, and only this part of the suite installs it
  @Tag("deploy")
  void coredns_forwards_the_domain() throws Exception {
    Path config = folder.resolve("Corefile");
    Files.writeString(
        config, example("CoreDNS").replace(":53 {", ":" + port + " {\n  bind 127.0.0.1"));
    start(RealProgram.COREDNS.path(), "-conf", config.toString());
    assertForwards(this::dig);
  }

  private void startBind(String domain) throws IOException {
    String zone = example("BIND").replace("consul", domain);
    String option = guide.blocks("BIND", "text").get(1);
    Path config = folder.resolve("named.conf");
    Files.writeString(
        config,
        """
        options {
          directory "%s";
          pid-file "%s/pid";
          session-keyfile "%s/key";
          listen-on port %d { 127.0.0.1; };
          listen-on-v6 { none; };
          dnssec-validation no;
          %s
        };
        controls {};
        %s
        """
            .formatted(folder, folder, folder, port, option, zone));
    start(RealProgram.NAMED.path(), "-g", "-n", "1", "-c", config.toString());
  }

  @Test
  void bind_forwards_the_domain() throws Exception {
    startBind("consul");
    assertForwards(this::dig);
  }

  @Test
  void bind_forwards_a_part_of_the_domain() throws Exception {
    startBind("service.consul");
    Awaitility.await().until(() -> dig("_web._tcp.service.consul", "SRV").equals(WEB));
    for (String name : List.of("web.service.consul", "service.consul")) {
      assertThat(dig(name, "AAAA", "+noshort", "+noall", "+comments"))
          .anyMatch(line -> line.contains("status: NOERROR"));
    }
  }
}
