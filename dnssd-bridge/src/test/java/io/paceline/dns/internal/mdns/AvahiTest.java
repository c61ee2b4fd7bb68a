package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.AvahiLink.PEER;
import static io.paceline.dns.internal.mdns.AvahiLink.PEER_HOST;
import static io.paceline.dns.internal.mdns.AvahiLink.avahi;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.Promise;
import io.paceline.testing.RandomSeed;
import io.paceline.testing.RealProgram;
import io.paceline.testing.SystemdResolved;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a Paceline peer against real Avahi, systemd-resolved and dig processes on other hosts.
 * Setting up the link takes seconds, so all tests share it and the destructive ones run last.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Interop
class AvahiTest {
  private AvahiLink link;
  private Path peerLog;

  @BeforeAll
  void open(@TempDir Path folder) throws IOException {
    peerLog = folder.resolve("peer.log");
    link = new AvahiLink();
    link.open(peerLog);
    link.command("start", "_ipp._tcp", "_web._tcp", "_db._tcp");
    link.command("register", "Shop", "8080", "eu");
  }

  @AfterAll
  void close() throws IOException {
    if (link != null) {
      link.close();
      Files.readAllLines(peerLog).stream()
          .filter(line -> line.contains("io.paceline.dns"))
          .forEach(System.out::println);
    }
  }

  /**
   * Retries until the assertion passes. The timeout is shorter than every TTL, so a record can only
   * disappear because of a goodbye packet.
   */
  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().untilAsserted(assertion);
  }

  /**
   * Waits until {@code avahi-browse -rt} resolves the given instances, each formatted as {@code
   * NAME HOST PORT}.
   */
  private void awaitResolved(String type, String... instances) {
    eventually(
        () ->
            assertThat(resolved(type).map(f -> f[3] + " " + f[6] + " " + f[8]))
                .contains(instances));
  }

  private Stream<String[]> resolved(String type) throws IOException {
    String output = link.avahiHost.run(avahi("browse", "-prtk", type));
    return output.lines().filter(line -> line.startsWith("=")).map(line -> line.split(";", -1));
  }

  private ChildProcess watch(String type) throws IOException {
    return link.avahiHost.start(avahi("browse", "-prk", type));
  }

  private ChildProcess publishAtAvahi(String name, String type, int port, String text)
      throws IOException {
    return link.avahiHost
        .start(avahi("publish", "-s", name, type, "" + port, text))
        .awaitOutput("Established");
  }

  private void awaitAddress(String family, String host, String address) {
    eventually(
        () ->
            assertThat(link.avahiHost.run(avahi("resolve", family, "-n", host)))
                .containsPattern(address));
  }

  private static String dig(IsolatedHost from, String server, String... arguments)
      throws IOException {
    Stream<String> dig =
        Stream.of(
            RealProgram.DIG.path().toString(),
            "-p5353",
            "@" + server,
            "+short",
            "+tries=1",
            "+time=1");
    return from.run(Stream.concat(dig, Stream.of(arguments)).toArray(String[]::new));
  }

  @Test
  @Order(1)
  void avahi_resolves_an_instance_and_its_host_over_ipv4_and_ipv6() {
    eventually(
        () ->
            assertThat(resolved("_web._tcp").map(fields -> String.join(";", fields)))
                .anyMatch(line -> line.contains("IPv4;Shop;"))
                .anyMatch(line -> line.contains("IPv6;Shop;"))
                .allMatch(line -> line.contains(PEER_HOST) && line.contains("\"path=/\"")));
    awaitAddress("-4", PEER_HOST, PEER);
    awaitAddress("-6", PEER_HOST, "fd99::1|fe80::");
  }

  @Test
  @Order(2)
  void names_may_have_spaces_dots_and_emoji_and_tags_are_subtypes() throws IOException {
    link.command("register", "Café 1.0 🚲", "81", "bikes");
    String escaped = "Caf\\195\\169\\0321\\.0\\032\\240\\159\\154\\178";
    awaitResolved("_bikes._sub._web._tcp", escaped + " " + PEER_HOST + " 81");
    assertThat(resolved("_eu._sub._web._tcp").map(fields -> fields[3])).containsOnly("Shop");
  }

  @Test
  @Order(3)
  void a_new_port_replaces_the_old_one_and_a_goodbye_removes_the_instance() throws IOException {
    link.command("register", "Moving", "1001");
    ChildProcess browse = watch("_web._tcp").awaitOutput(";1001;");
    link.command("register", "Moving", "1002");
    awaitResolved("_web._tcp", "Moving " + PEER_HOST + " 1002");
    link.command("deregister", "Moving");
    browse.awaitOutput("-;eth0;IPv4;Moving;").awaitOutput("-;eth0;IPv6;Moving;").terminate();
  }

  @Test
  @Order(4)
  void instance_at_another_address_is_published_until_it_ends_and_is_not_imported()
      throws IOException {
    link.command("register-elsewhere", "Orders", "5432");
    ChildProcess browse =
        watch("_db._tcp").awaitOutput("paceline-addr-0a4d0009.local;10.77.0.9;5432;");
    link.command("deregister", "Orders");
    browse.awaitOutput("-;eth0;IPv4;Orders;").terminate();
    assertThat(link.command("status")).contains("imported=[]");
  }

  @Test
  @Order(5)
  void the_later_claim_of_an_instance_name_is_renamed_in_both_directions() throws IOException {
    ChildProcess taken = publishAtAvahi("Taken", "_web._tcp", 1, "a=b");
    link.command("register", "Taken", "2");
    ChildProcess shop = publishAtAvahi("Shop", "_web._tcp", 4, "a=b");
    awaitResolved(
        "_web._tcp",
        "Taken avahihost.local 1",
        "Taken\\032\\0402\\041 " + PEER_HOST + " 2",
        "Shop " + PEER_HOST + " 8080",
        "Shop\\032\\0352 avahihost.local 4");
    assertThat(link.command("status")).contains("Taken (2)");
    taken.terminate();
    shop.terminate();
  }

  @Test
  @Order(6)
  void dig_gets_a_response_only_from_within_the_subnet() throws IOException {
    for (String server : List.of(PEER, "fd99::1")) {
      eventually(
          () ->
              assertThat(dig(link.avahiHost, server, "Shop._web._tcp.local", "SRV"))
                  .contains("8080 " + PEER_HOST));
    }
    link.avahiHost.ip("address add 192.0.2.7/32 dev lo");
    link.peerHost.ip("route add 192.0.2.7 via 10.99.0.2");
    assertThat(dig(link.avahiHost, PEER, "-b192.0.2.7", PEER_HOST)).contains("timed out");
  }

  @Test
  @Order(7)
  void systemd_resolved_on_a_later_second_link_gets_that_links_addresses() throws IOException {
    try (IsolatedHost host = new IsolatedHost()) {
      link.peerHost.connect(host, "eth1");
      link.peerHost.ip("address add 10.98.0.1/24 dev eth1");
      host.ip("address add 10.98.0.2/24 dev eth1");
      SystemdResolved resolved = SystemdResolved.start(host, "MulticastDNS=yes");
      eventually(() -> assertThat(dig(host, "10.98.0.1", PEER_HOST)).isEqualTo("10.98.0.1\n"));
      resolved.resolvectl("mdns", "eth1", "yes");
      // Query each address family separately. Otherwise systemd-resolved reports only the first one
      // to succeed.
      for (var family : Map.of("-4", "10.98.0.1", "-6", "fe80::").entrySet()) {
        resolved.resolvectl("flush-caches");
        eventually(
            () ->
                assertThat(resolved.resolvectl("query", family.getKey(), PEER_HOST))
                    .contains(family.getValue())
                    .doesNotContain(PEER, "fd99::1"));
      }
      eventually(
          () ->
              assertThat(resolved.resolvectl("service", "Shop", "_web._tcp", "local"))
                  .contains(PEER_HOST + ":8080", "path=/"));

      link.peerHost.ip("address del 10.98.0.1/24 dev eth1");
      link.peerHost.ip("address add 10.98.0.3/24 dev eth1");
      eventually(() -> assertThat(dig(host, "10.98.0.3", PEER_HOST)).isEqualTo("10.98.0.3\n"));
    }
  }

  @Test
  @Order(8)
  void avahi_on_the_same_host_shares_the_port() throws IOException {
    ChildProcess beside = AvahiLink.startAvahi(link.peerHost, "beside");
    link.peerHost.start(avahi("browse", "-prk", "_web._tcp")).awaitOutput(";8080;").terminate();
    awaitAddress("-4", "beside.local", PEER);
    beside.terminate();
  }

  @Test
  @Order(9)
  @Promise("D2")
  void the_query_that_ends_jmdns_and_floods_leave_publishing_alive_and_memory_bounded()
      throws IOException {
    long seed = RandomSeed.next();
    long before = Long.parseLong(link.command("heap"));
    assertThat(link.survives("small-edns", 1, seed)).isTrue();
    assertThat(link.survives("announce", 15_000, seed)).isTrue();
    assertThat(Long.parseLong(link.command("heap")) - before).as("KiB").isLessThan(2 << 10);
    assertThat(link.survives("malformed", 2_000, seed)).isTrue();
    link.command("register", "Afterwards", "5");
    awaitResolved("_web._tcp", "Afterwards " + PEER_HOST + " 5");
  }

  @Test
  @Order(10)
  void a_killed_and_restarted_avahi_finds_the_peer_and_is_imported_until_its_goodbye()
      throws IOException {
    publishAtAvahi("Häuser Printer", "_ipp._tcp", 1, "rp=x");
    eventually(() -> assertThat(link.command("instances", "ipp")).contains("10.99.0.2:1"));
    link.restartAvahi("avahihost");
    ChildProcess printer = publishAtAvahi("Häuser Printer", "_ipp._tcp", 2, "rp=y");
    awaitResolved("_web._tcp", "Shop " + PEER_HOST + " 8080");
    eventually(
        () ->
            assertThat(link.command("instances", "ipp"))
                .isEqualTo("[Häuser Printer._ipp._tcp.local 10.99.0.2:2 y]"));
    printer.terminate();
    eventually(() -> assertThat(link.command("instances", "ipp")).isEqualTo("[]"));
  }

  @Test
  @Order(11)
  void publishing_and_browsing_continue_on_a_replaced_interface() throws IOException {
    link.peerHost.ip("link delete eth0");
    link.connect();
    publishAtAvahi("Replugged", "_ipp._tcp", 3, "rp=z");
    awaitResolved("_web._tcp", "Shop " + PEER_HOST + " 8080");
    eventually(() -> assertThat(link.command("instances", "ipp")).contains("Replugged"));
  }

  @Test
  @Order(12)
  void a_closed_bridge_says_goodbye_and_leaves_no_thread() throws IOException {
    ChildProcess browse = watch("_web._tcp").awaitOutput("+;eth0;IPv4;Shop;");
    link.command("close");
    browse.awaitOutput("-;eth0;IPv4;Shop;").terminate();
    eventually(() -> assertThat(link.command("threads")).isEqualTo("[]"));
  }

  @Test
  @Order(13)
  void without_browsing_foreign_announcements_cost_no_memory() throws IOException {
    link.command("close");
    link.command("start");
    eventually(() -> assertThat(link.command("status")).contains(PEER_HOST));
    long before = Long.parseLong(link.command("heap"));
    assertThat(link.survives("announce", 5_000, 0)).isTrue();
    assertThat(Long.parseLong(link.command("heap")) - before).as("KiB").isLessThan(1 << 10);
  }

  @Test
  @Order(14)
  void the_later_claim_of_a_host_name_is_renamed_in_both_directions() throws IOException {
    link.command("close");
    link.restartAvahi("paceline-peer");
    link.command("start");
    awaitResolved("_web._tcp", "Shop paceline-peer-2.local 8080");
    link.restartAvahi("paceline-peer-2").awaitOutput("Host name is paceline-peer-3.local");
    assertThat(link.command("status")).contains("paceline-peer-2.local");
  }
}
