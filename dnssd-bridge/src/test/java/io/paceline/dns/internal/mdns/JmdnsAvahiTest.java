package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.AvahiLink.avahi;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.dns.JmdnsBridge;
import io.paceline.dns.MdnsConfig;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.IsolatedHost;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.jmdns.JmDNS;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the bridge to an application's JmDNS against Avahi on another host. */
@Extended // JmDNS takes tens of seconds to probe, to say goodbye and to forget
class JmdnsAvahiTest {
  @AutoClose private final AvahiLink link = new AvahiLink();
  @TempDir private Path folder;

  JmdnsAvahiTest() throws IOException {}

  /** Answers each line of standard input, like {@link MdnsPeer}. */
  static final class Application {
    public static void main(String[] args) throws IOException {
      JmDNS jmdns = JmDNS.create(InetAddress.getByName(AvahiLink.PEER), "app");
      InMemoryCatalog catalog = InMemoryCatalog.create();
      MdnsConfig config =
          MdnsConfig.builder()
              .publish(List.of("web"))
              .browse(List.of("_ipp._tcp", "_web._tcp"))
              .build();
      JmdnsBridge bridge =
          JmdnsBridge.start(jmdns, config, catalog.node().name(), catalog, catalog.registry());
      var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split("\t", -1);
        switch (words[0]) {
          case "register" -> catalog.register(instance(words).build());
          case "register-elsewhere" ->
              catalog.register(instance(words).address("10.77.0.9").build());
          case "close" -> bridge.close();
          default -> {}
        }
        System.out.println(
            words[0].equals("jar")
                ? JmDNS.class.getProtectionDomain().getCodeSource().getLocation()
                : catalog.snapshot().services().stream()
                    .flatMap(view -> view.entries().stream())
                    .filter(entry -> entry.instance().id().endsWith(".local"))
                    .map(
                        entry ->
                            entry.instance().id()
                                + " "
                                + entry.uri("ipp")
                                + " "
                                + entry.instance().meta().get("rp"))
                    .toList());
      }
    }

    private static ServiceInstance.Builder instance(String[] words) {
      return ServiceInstance.builder("web")
          .id("id" + words[1].hashCode())
          .port(Integer.parseInt(words[2]))
          .tags(List.of("eu"))
          .meta("dnssd-name", words[1])
          .meta("path", words[3])
          .meta("password", "hidden");
    }
  }

  @Test
  void works_with_the_newest_jmdns() throws IOException {
    link.open(new ProcessBuilder(IsolatedHost.java(Application.class)), folder.resolve("log"));
    assertPublishesAndImports();
  }

  @Test
  void works_with_the_oldest_supported_jmdns() throws IOException {
    String oldest = Path.of("target/jmdns-oldest.jar").toAbsolutePath().toString();
    List<String> command = new ArrayList<>(List.of(IsolatedHost.java(Application.class)));
    int classPath = command.indexOf("-cp") + 1;
    command.set(classPath, oldest + File.pathSeparator + command.get(classPath));
    link.open(new ProcessBuilder(command), folder.resolve("log"));

    assertThat(link.command("jar")).endsWith("jmdns-oldest.jar");
    assertPublishesAndImports();
  }

  private void assertPublishesAndImports() throws IOException {
    ChildProcess printer =
        link.avahiHost.start(avahi("publish", "-s", "Büro 2.1", "_ipp._tcp", "631", "rp=queue"));
    link.command("register", "Shop", "80", "/");
    link.command("register", "Café v1.2", "81", "/");
    link.command("register", "a\\b", "82", "/");
    link.command("register", "Room 😀", "83", "/");
    link.command("register", "_hidden", "85", "/");
    link.command("register-elsewhere", "Far", "84", "/");
    String others = "Caf\\195\\169\\032v1\\.2 81 \"path=/\"";
    awaitResolved("_web._tcp", "Shop 80 \"path=/\"", others, "a\\\\b 82 \"path=/\"");
    awaitImports("[Büro 2.1._ipp._tcp.local ipp://10.99.0.2:631/ queue]");
    assertThat(resolved("_eu._sub._web._tcp")).hasSize(3);

    printer.terminate();
    link.command("register", "Shop", "90", "/");
    link.command("register", "a\\b", "82", "/new");
    awaitResolved("_web._tcp", "Shop 90 \"path=/\"", others, "a\\\\b 82 \"path=/new\"");
    awaitImports("[]");

    link.command("close");
    awaitResolved("_web._tcp");
    link.restartAvahi("other"); // with an empty cache
    assertThat(link.avahiHost.run(avahi("resolve", "-4", "-n", "app.local")))
        .contains(AvahiLink.PEER);
  }

  private void awaitImports(String imports) {
    await().untilAsserted(() -> assertThat(link.command("imports")).isEqualTo(imports));
  }

  private void awaitResolved(String type, String... instances) {
    await().untilAsserted(() -> assertThat(resolved(type)).containsOnly(instances));
  }

  /** Returns the name, port and TXT record of each instance. */
  private List<String> resolved(String type) throws IOException {
    return link.avahiHost
        .run(avahi("browse", "-prtk", type))
        .lines()
        .filter(line -> line.startsWith("="))
        .map(line -> line.split(";", -1))
        .map(fields -> fields[3] + " " + fields[8] + " " + fields[9])
        .toList();
  }
}
