package io.paceline.dns.update;

import static io.paceline.dns.update.UpdatableServer.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.NetUtil;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.dns.query.WireExchange;
import io.paceline.dns.records.InstanceName;
import io.paceline.dns.wire.DnsQuery;
import io.paceline.testing.Promise;
import io.paceline.testing.Randomized;
import io.paceline.testing.Suite;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.Type;
import org.xbill.DNS.Update;

/** RFC 2136 on a real registry. */
class UpdateTest {
  private static final String REGISTER =
      "add a._web._tcp SRV 10 0 80 host; add a._web._tcp TXT path=/ secure; add host A 10.0.0.7; "
          + "add _web._tcp PTR a._web._tcp; add _v2._sub._web._tcp PTR a._web._tcp; "
          + "add _services._dns-sd._udp PTR _web._tcp";
  private static final String SECOND = "add b._web._tcp SRV 0 0 81 n1.node";

  private final UpdatableServer server = new UpdatableServer("n1");

  @BeforeEach
  void register() throws IOException {
    server.apply(REGISTER);
  }

  @AfterEach
  void stop() {
    server.close();
    assertThat(server.dns.statistics().failures()).isZero();
  }

  @Test
  @Promise("D2")
  void records_become_a_registration_that_the_next_query_sees() throws IOException {
    assertThat(server.query("_web._tcp", Type.PTR)).containsExactly("a._web._tcp.dnssd.consul.");
    assertThat(server.query("a._web._tcp", Type.SRV)).containsExactly("10 0 80 host.dnssd.consul.");
    assertThat(server.query("a._web._tcp", Type.TXT)).containsExactly("path=/ secure");
    assertThat(server.query("v2.web.service.consul.", Type.A)).containsExactly("10.0.0.7");
    assertThat(server.dns.statistics().updates()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "n1.node,",
    "n1.node.dc1.consul.,",
    "0a000009.addr,10.0.0.9",
    "db.example.com.,db.example.com",
    "host,10.0.0.7",
    "six; add six AAAA 2001:db8::1,2001:db8::1",
    "both; add both AAAA 2001:db8::1; add both A 10.0.0.8,10.0.0.8",
    "b._api-1._udp; add b._api-1._udp A 10.0.0.6,10.0.0.6"
  })
  void target_decides_the_address(String target, @Nullable String address) throws IOException {
    server.apply("add b._api-1._udp SRV 0 5 81 " + target);

    ServiceInstance instance = server.registrations().get(1);
    assertThat(instance.address()).isEqualTo(Optional.ofNullable(address));
    assertThat(instance.transport()).isEqualTo(Transport.UDP);
    assertThat(instance.weights().passing()).isEqualTo(5);
  }

  @Test
  void name_may_be_any_text_and_exist_for_both_transports() throws IOException {
    String label = "Caf\\195\\169\\032v1\\.2";
    server.apply(
        "add %s._web._tcp SRV 0 0 1 host; add %<s._web._udp SRV 0 0 2 host".formatted(label));

    assertThat(server.query("_web._udp", Type.PTR))
        .containsExactly(label + "._web._udp.dnssd.consul.");
  }

  @Test
  void later_update_changes_only_what_it_names() throws IOException {
    server.node.registry().drain("a._web._tcp", Duration.ofHours(1)).join();

    server.apply("add A._WEB._tcp SRV 0 0 90 host");
    server.apply("add host A 10.0.0.8");
    server.apply("delete _v2._sub._web._tcp; add _v3._sub._web._tcp PTR a._web._tcp");

    assertThat(server.query("a._web._tcp", Type.SRV)).containsExactly("0 0 90 host.dnssd.consul.");
    assertThat(server.query("host", Type.A)).containsExactly("10.0.0.8");
    assertThat(server.registrations()).hasSize(1);
    ServiceInstance instance = server.registrations().get(0);
    assertThat(instance.tags()).containsExactly("v3");
    assertThat(instance.attributes().text("path")).contains("/");
    assertThat(instance.drainingUntil()).isPresent();
  }

  @Test
  void renewal_and_deletion_of_other_data_leave_the_catalog_unchanged() throws IOException {
    long version = server.node.catalog().snapshot().version();

    server.apply(REGISTER);
    server.apply("delete a._web._tcp; delete host; " + REGISTER);
    server.apply("delete a._web._tcp SRV 10 0 81 host; delete a._web._tcp TXT other");

    assertThat(server.node.catalog().snapshot().version()).isEqualTo(version);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "delete a._web._tcp",
        "delete a._web._tcp; delete host",
        "delete a._web._tcp SRV",
        "delete a._web._tcp SRV 10 0 80 host",
        "delete a._web._tcp SRV 10 0 80 0a000007.addr.dc1",
        "delete _web._tcp PTR a._web._tcp",
        "delete _web._tcp PTR"
      })
  void deletion_deregisters_and_can_be_repeated(String commands) throws IOException {
    server.apply(commands);
    assertThat(server.registrations()).isEmpty();
    server.apply(commands);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          NOERROR,  present a._web._tcp; present a._web._tcp TXT; present n1.node A
          NOERROR,  absent b._web._tcp; absent a._web._tcp A; absent _tcp
          NOERROR,  present a._web._tcp SRV 10 0 80 host; present host A 10.0.0.7
          NOERROR,  present a._web._tcp SRV 10 0 80 0a000007.addr.dc1
          NOERROR,  present a._web._tcp TXT path=/ secure; present _web._tcp PTR a._web._tcp
          NXDOMAIN, present b._web._tcp
          NXRRSET,  present a._web._tcp A
          NXRRSET,  present a._web._tcp TXT path=/
          NXRRSET,  present _web._tcp PTR a._web._tcp; present _web._tcp PTR b._web._tcp
          YXDOMAIN, absent a._web._tcp
          YXRRSET,  absent _web._tcp PTR
          NOTZONE,  absent example.com.
          """)
  void prerequisites_decide(String rcode, String prerequisites) throws IOException {
    assertThat(server.update(prerequisites + "; " + SECOND)).isEqualTo(rcode);
    assertThat(server.registrations()).hasSize(rcode.equals("NOERROR") ? 2 : 1);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          REFUSED, add c._db._tcp SRV 0 0 1 n1.node
          REFUSED, add c._web2._tcp SRV 0 0 1 n1.node
          REFUSED, add c._api-1\\._db._tcp SRV 0 0 1 n1.node
          REFUSED, delete _db._tcp
          REFUSED, delete _web._tcp PTR c._db._tcp
          REFUSED, add c._web._tcp TXT no=srv
          REFUSED, add c._web._tcp SRV 0 0 1 unknown
          REFUSED, add c._web._tcp SRV 0 0 1 .
          REFUSED, add \\255._web._tcp SRV 0 0 1 host
          REFUSED, add _web._tcp SRV 0 0 1 host
          REFUSED, add b._web._tcp SRV 0 0 82 n1.node
          REFUSED, add host A 10.0.0.1; add host A 10.0.0.2
          REFUSED, delete host A
          REFUSED, add n1.node A 10.6.6.6
          REFUSED, add unknown.node A 10.0.0.1
          REFUSED, add a._web._tcp MX 1 host
          REFUSED, delete @
          NOTZONE, add example.com. A 10.0.0.1
          """)
  @Promise("D2")
  void one_unacceptable_record_rejects_the_whole_message(String rcode, String command)
      throws IOException {
    List<ServiceInstance> before = server.registrations();

    assertThat(server.update(SECOND + "; " + command)).isEqualTo(rcode);
    assertThat(server.registrations()).isEqualTo(before);
    assertThat(server.dns.statistics().updatesRejected()).isOne();
  }

  @Test
  void updates_of_a_dhcp_server_are_refused() throws IOException {
    assertThat(server.update("absent pc; add pc A 10.0.0.1; add pc DHCID AAIB"))
        .isEqualTo("REFUSED");

    for (String zone : List.of("10.in-addr.arpa", "example.com", "consul")) {
      assertThat(server.send(new Update(WireExchange.name(zone)), UpdatableServer.SHOP).getRcode())
          .isEqualTo(Rcode.REFUSED);
    }
  }

  @Test
  void txt_keeps_binary_values_and_ignores_strings_without_a_new_key() throws IOException {
    server.apply("add a._web._tcp TXT a=\\255 =nokey \"\" A=again empty=");

    assertThat(server.registrations().get(0).attributes().strings())
        .containsExactly(Bytes.wrap(new byte[] {'a', '=', -1}), Bytes.utf8("empty="));
  }

  @Test
  void large_txt_record_is_accepted_up_to_the_limit() throws IOException {
    List<String> strings = IntStream.range(0, 40).mapToObj(i -> i + "=" + "x".repeat(250)).toList();
    String add = "add a._web._tcp TXT ";

    server.apply(add + String.join(" ", strings.subList(0, 30)));
    assertThat(server.update(add + String.join(" ", strings))).isEqualTo("REFUSED");
    assertThat(server.registrations().get(0).attributes().entries()).hasSize(30);
  }

  @Test
  @Promise("D2")
  void key_cannot_redirect_another_service_through_a_shared_target() throws IOException {
    server.send(message("add d._db._tcp SRV 0 0 1 host; add host A 10.6.6.6"), UpdatableServer.DB);

    assertThat(server.query("db.service.consul.", Type.A)).containsExactly("10.6.6.6");
    assertThat(server.query("web.service.consul.", Type.A)).containsExactly("10.0.0.7");
    assertThat(server.query("host", Type.A)).isEmpty();
    assertThat(server.query("a._web._tcp", Type.SRV))
        .containsExactly("10 0 80 0a000007.addr.dc1.dnssd.consul.");
  }

  @Test
  void key_cannot_add_an_address_of_the_other_family_to_the_host_of_another_service()
      throws IOException {
    assertThat(server.query("a._web._tcp", Type.SRV)).containsExactly("10 0 80 host.dnssd.consul.");
    server.send(message("add host A 10.0.0.7; add host AAAA 2001:db8::666"), UpdatableServer.DB);
    assertThat(server.query("host", Type.AAAA)).isEmpty();
    assertThat(server.query("a._web._tcp", Type.SRV))
        .containsExactly("10 0 80 0a000007.addr.dc1.dnssd.consul.");
  }

  @Test
  void each_record_may_have_its_own_message_and_reads_back_as_it_was_sent() throws IOException {
    for (String text :
        List.of(
            "h1.rack 3600 A 10.0.0.9",
            "h1.rack 7 AAAA 2001:db8::9",
            "b._web._tcp 300 SRV 3 0 81 h1.rack",
            "b._web._tcp 30 TXT b=2 a=1",
            "b._web._tcp 5 SRV 3 0 81 h1.rack",
            "b._web._tcp 0 SRV 0 9 81 n1.node.consul.")) {
      String[] words = text.split(" ", 4);
      Name zone = UpdatableServer.ZONE;
      Record sent =
          Record.fromString(
              Name.fromString(words[0], zone),
              Type.value(words[2]),
              DClass.IN,
              Long.parseLong(words[1]),
              words[3],
              zone);
      var update = new Update(zone);
      update.add(sent);
      assertThat(server.send(update, UpdatableServer.SHOP).getRcode()).isEqualTo(Rcode.NOERROR);

      Message response =
          server.send(WireExchange.query(sent.getName().toString(true), sent.getType()));
      assertThat(response.getSection(Section.ANSWER))
          .map(Record::toString)
          .containsExactly(sent.toString());
    }
  }

  @Test
  void address_without_an_srv_record_is_no_service_and_can_be_deleted_repeatedly()
      throws IOException {
    server.apply("add h1.rack A 10.0.0.9");
    server.apply("present h1.rack A 10.0.0.9");
    assertThat(server.query("_services._dns-sd._udp", Type.PTR))
        .containsExactly("_web._tcp.dnssd.consul.");
    assertThat(server.send(WireExchange.query("rack.dnssd.consul", Type.A)).getRcode())
        .isEqualTo(Rcode.NOERROR);

    server.apply("delete h1.rack A");
    server.apply("delete h1.rack A");
    assertThat(server.send(WireExchange.query("h1.rack.dnssd.consul", Type.A)).getRcode())
        .isEqualTo(Rcode.NXDOMAIN);
    assertThat(server.registrations()).hasSize(1);
  }

  @Test
  @Promise("D2")
  void the_meta_of_an_update_gives_another_registration_no_role() throws IOException {
    ServiceInstance sent = server.registrations().get(0);
    Map<String, String> meta = new HashMap<>(Origin.unmarked(sent).meta());
    meta.put(InstanceName.META, "b");
    ServiceInstance copy =
        sent.toBuilder()
            .id("b._web._tcp")
            .address("10.6.6.6")
            .taggedAddresses(Map.of("lan_ipv4", HostAndPort.of("10.6.6.6", 80)))
            .meta(meta)
            .build();

    server.node.registry().register(copy).join();

    assertThat(server.query("host", Type.A)).containsExactly("10.0.0.7");
    assertThat(server.update("delete b._web._tcp")).isEqualTo("REFUSED");
  }

  @Test
  @Promise("D2")
  void instances_of_other_owners_count_for_prerequisites_and_cannot_be_changed()
      throws IOException {
    server.node.registry().register(ServiceInstance.builder("web").port(0).build()).join();
    server
        .node
        .registry()
        .register(ServiceInstance.builder("db").port(0).id("c._web._tcp").build())
        .join();
    try (var peer = new UpdatableServer("n2")) {
      peer.apply("add remote._web._tcp SRV 0 0 1 n2.node");
      peer.node.join(List.of(NetUtil.toSocketAddressString(server.node.address())));
      await().until(() -> server.query("_web._tcp", Type.PTR).size() == 3);

      for (String name : List.of("web@n1._web._tcp", "remote._web._tcp")) {
        String add = "add " + name + " SRV 0 0 1 host";
        assertThat(server.update("absent " + name + "; " + add)).isEqualTo("YXDOMAIN");
        assertThat(server.update(add)).isEqualTo("REFUSED");
        assertThat(server.update("delete " + name)).isEqualTo("REFUSED");
      }
      assertThat(server.update("delete c._web._tcp")).isEqualTo("REFUSED");
      assertThat(server.update("delete _web._tcp PTR")).isEqualTo("REFUSED");
    }
  }

  @Test
  @Promise("D2")
  void stalled_registry_delays_no_query_and_one_of_the_waiting_claims_wins() throws IOException {
    var stall = new CompletableFuture<Boolean>();
    server.node.registry().change(draft -> stall.join());
    try (Socket socket = server.connect()) {
      for (int i = 0; i <= UpdateProcessor.PENDING_MAX; i++) {
        Message claim = message("absent b._web._tcp; " + SECOND);
        UpdatableServer.write(socket, UpdatableServer.signed(claim, UpdatableServer.SHOP));
      }
      assertThat(new Message(UpdatableServer.read(socket)).getRcode()).isEqualTo(Rcode.SERVFAIL);
      assertThat(server.query("_web._tcp", Type.PTR)).hasSize(1);
      // Without a key, a message never gets as far as the queue.
      assertThat(server.send(message(SECOND).toWire()).getRcode()).isEqualTo(Rcode.REFUSED);
      byte[] forged =
          UpdatableServer.signed(message(SECOND), new TSIG(TSIG.HMAC_SHA256, "shop", "AAAA"));
      assertThat(server.send(forged).getRcode()).isEqualTo(Rcode.NOTAUTH);
      stall.complete(true);
      List<Integer> rcodes = new ArrayList<>();
      for (int i = 0; i < UpdateProcessor.PENDING_MAX; i++) {
        rcodes.add(new Message(UpdatableServer.read(socket)).getRcode());
      }
      assertThat(rcodes)
          .containsOnly(Rcode.NOERROR, Rcode.YXDOMAIN)
          .containsOnlyOnce(Rcode.NOERROR);
    } finally {
      stall.complete(true);
    }
  }

  @Test
  void failure_of_the_registry_is_servfail() throws IOException {
    server.node.abort();

    assertThat(server.update(SECOND)).isEqualTo("SERVFAIL");
  }

  @Test
  @Randomized
  void corrupted_updates_cause_no_internal_error() throws IOException {
    long seed = Long.getLong("paceline.seed", new Random().nextLong());
    var random = new Random(seed);
    byte[] valid = message("present host A; delete a._web._tcp TXT; " + REGISTER).toWire();
    for (int i = 0; i < Suite.rounds(200, 5_000); i++) {
      byte[] wire = valid.clone();
      wire[3 + random.nextInt(wire.length - 3)] =
          (byte) random.nextInt(random.nextBoolean() ? 256 : 40);
      // Signed afterwards, so that the corruption reaches the transaction.
      var header = new Message(new Header(wire).getID());
      byte[] tsig = UpdatableServer.SHOP.generate(header, wire, 0, null).toWire(Section.ADDITIONAL);
      wire[DnsQuery.HEADER_BYTES - 1]++;
      byte[] signed = ByteBuffer.allocate(wire.length + tsig.length).put(wire).put(tsig).array();

      assertThat(server.send(signed).getRcode())
          .as("-Dpaceline.seed=%d", seed)
          .isNotEqualTo(Rcode.SERVFAIL);
    }
    assertThat(server.dns.statistics().updates()).isGreaterThan(1);
  }
}
