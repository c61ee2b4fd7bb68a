package io.paceline.dns.internal.zone;

import static io.paceline.catalog.HealthStatus.CRITICAL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.ConsulVectorCatalog;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.dns.internal.records.InstanceTxt;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Verifies that a TXT query for a service describes the same instances as an SRV query. */
class ServiceTxtTest {
  private static final String WEB = "_web._tcp.service.consul";
  private static final String INSTANCE = "i80-n1._web._tcp.service.consul";
  private static final String TARGET = "srv-target=n1.node.dc1.consul.";

  private final FakeSource catalog = new FakeSource().node("n1", "10.0.0.1", Map.of());
  private final WireExchange server = server(DnsConfig.builder());

  @ParameterizedTest
  @ValueSource(
      strings = {
        WEB,
        "web.service.consul",
        "_web._tcp.consul",
        "web.service.dc1.consul",
        "_web._tcp.service.dc1.dc.consul",
        "WEB.sErViCe.CoNsUl"
      })
  void each_instance_has_a_record_with_its_target_port_and_meta(String name) {
    catalog.instance(web(80).meta(path("/cart"))).instance(web(81).address("10.0.0.5"));

    assertThat(txt(server, name))
        .containsExactlyInAnyOrder(
            List.of(TARGET, "srv-port=80", "path=/cart"),
            List.of("srv-target=0a000005.addr.dc1.consul.", "srv-port=81"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"v2.web.service.consul", "_web._v2.service.consul"})
  void instances_are_selected_by_tag_and_health_as_for_srv(String name) {
    catalog
        .instance(web(80).tags("v1"))
        .instance(web(81).tags("v2"))
        .instance(web(82).tags("v2").checkReports(List.of(ConsulVectorCatalog.check(CRITICAL))));

    assertThat(txt(server, name)).containsExactly(List.of(TARGET, "srv-port=81"));
  }

  @Test
  void cached_response_is_replaced_when_the_meta_changes() {
    catalog.instance(web(80).meta(path("/old")));
    assertThat(txt(server, WEB)).isEqualTo(txt(server, WEB));
    assertThat(server.counters.cacheHits.sum()).isOne();

    catalog.instance(web(80).meta(path("/new")));
    assertThat(txt(server, WEB)).containsExactly(List.of(TARGET, "srv-port=80", "path=/new"));
  }

  @Test
  void name_without_srv_records_has_no_txt_records() {
    catalog.instance(web(80).address("x".repeat(64) + ".example")); // not a valid DNS name

    for (int type : new int[] {Type.SRV, Type.TXT}) {
      Message noData = server.udp(WireExchange.query(WEB, type));
      assertThat(noData.getRcode()).isEqualTo(Rcode.NOERROR);
      assertThat(noData.getSection(Section.ANSWER)).isEmpty();
      assertThat(noData.getSection(Section.AUTHORITY))
          .extracting(Record::getType)
          .containsExactly(Type.SOA);
      assertThat(server.udp(WireExchange.query("db.service.consul", type)).getRcode())
          .isEqualTo(Rcode.NXDOMAIN);
    }
  }

  @Test
  void meta_keeps_its_order_and_is_encoded_as_utf_8() {
    Map<String, String> meta = new LinkedHashMap<>();
    meta.put("secure", "");
    meta.put("raw", "\0\"\\é");
    meta.put("a", "b=c");
    catalog.instance(web(80).meta(meta));

    assertThat(txt(server, WEB))
        .containsExactly(List.of(TARGET, "srv-port=80", "secure=", "raw=\0\"\\\303\251", "a=b=c"));
  }

  @Test
  void meta_cannot_pose_as_the_target_or_port() {
    var forged = Map.of("SRV-Target", "n2.node.dc1.consul.", "srv-port", "443", "port", "1");
    catalog.instance(web(80).meta(forged));

    assertThat(txt(server, WEB)).containsExactly(List.of(TARGET, "srv-port=80", "port=1"));
  }

  @Test
  void record_of_an_instance_is_the_same_alone_as_beside_others() {
    List<String> alone = List.of(TARGET, "srv-port=80", "path=/cart");
    catalog.instance(web(80).meta(path("/cart")));
    assertThat(txt(server, WEB)).containsExactly(alone);

    catalog.instance(web(81));
    assertThat(txt(server, WEB)).hasSize(2).contains(alone);
  }

  @Test
  void node_whose_name_is_no_host_name_is_not_a_target() {
    catalog
        .node("orders@host2:8080", "10.0.0.2", Map.of())
        .instance(web(80).node("orders@host2:8080"));

    assertThat(answers(server.tcp(WireExchange.query(WEB, Type.SRV)), SRVRecord.class))
        .map(srv -> srv.getTarget().toString())
        .containsExactly("0a000002.addr.dc1.consul.");
  }

  @Test
  void target_that_exceeds_one_string_continues_in_the_next() {
    String host = ("x".repeat(61) + ".").repeat(4) + "test.";
    catalog.instance(web(80).address(host));

    assertThat(txt(server, WEB))
        .containsExactly(
            List.of(
                "srv-target=" + host.substring(0, 244),
                "srv-target=" + host.substring(244),
                "srv-port=80"));
  }

  @Test
  void instances_with_one_target_and_port_share_an_srv_record_and_keep_their_meta() {
    catalog
        .instance(web(80).id("a").meta(path("/cart")))
        .instance(web(80).id("b").meta(path("/cart")))
        .instance(web(80).id("c").meta(path("/admin")).weights(Weights.of(5, 1)));

    assertThat(server.tcp(WireExchange.query(WEB, Type.SRV)).getSection(Section.ANSWER)).hasSize(1);
    assertThat(txt(server, WEB))
        .containsExactlyInAnyOrder(
            List.of(TARGET, "srv-port=80", "path=/cart"),
            List.of(TARGET, "srv-port=80", "path=/admin"));
  }

  @ParameterizedTest
  @Promise("D1")
  @ValueSource(
      strings = {"user.password", "DB_PASS", "apiKey", "ssh-keys", "key_id", "X-Token", "secret"})
  void key_that_suggests_a_secret_is_published_only_by_its_full_name(String key) {
    catalog.instance(web(80).tags("v2").meta(Map.of(key, "x", "keyspace", "shop")));
    WireExchange byPrefix = server(DnsConfig.builder().txtKeys(List.of(key + "*", "keyspace")));

    for (WireExchange hiding : List.of(server, byPrefix)) {
      assertThat(txt(hiding, WEB)).containsExactly(List.of(TARGET, "srv-port=80", "keyspace=shop"));
      assertThat(txt(hiding, INSTANCE)).containsExactly(List.of("keyspace=shop"));
    }
    assertThat(txt(server(DnsConfig.builder().txtKeys(List.of(key))), INSTANCE))
        .containsExactly(List.of(key + "=x"));
  }

  @Test
  @Promise("D1")
  void patterns_select_the_keys_at_the_service_and_at_the_instance() {
    catalog.instance(web(80).meta(new TreeMap<>(Map.of("App-a", "1", "path", "/", "owner", "x"))));
    WireExchange some = server(DnsConfig.builder().txtKeys(List.of("path", "app-*")));

    assertThat(txt(some, WEB)).containsExactly(List.of(TARGET, "srv-port=80", "App-a=1", "path=/"));
    assertThat(txt(some, INSTANCE)).containsExactly(List.of("App-a=1", "path=/"));
    assertThat(txt(server(DnsConfig.builder().txtKeys(List.of())), INSTANCE))
        .containsExactly(List.of(""));
  }

  @Test
  void keys_that_control_paceline_are_omitted() {
    catalog.instance(web(80).meta(Map.of("paceline-origin", "pod", "dnssd-name", "Shop")));

    assertThat(txt(server, WEB)).containsExactly(List.of(TARGET, "srv-port=80"));
  }

  @Test
  void pairs_that_are_no_valid_string_are_omitted() {
    String fits = "x".repeat(255 - "a=".length());
    var meta =
        Map.of("a", fits, "b", fits + "x", "c=d", "1", "é", "1", "K", "1", "k", "2", "", "1");
    catalog.instance(web(80).meta(new TreeMap<>(meta)));

    assertThat(txt(server, WEB))
        .containsExactly(List.of(TARGET, "srv-port=80", "K=1", "a=" + fits));
  }

  @Test
  void meta_does_not_grow_a_record_beyond_the_limit_of_rfc_6763() {
    Map<String, String> meta = new HashMap<>();
    for (int i = 0; i < 400; i++) {
      meta.put("k" + i, "x".repeat(200));
    }
    catalog.instance(web(80).meta(meta));

    Record txt = server.tcp(WireExchange.query(WEB, Type.TXT)).getSection(Section.ANSWER).get(0);
    assertThat(txt.rdataToWireCanonical().length).isBetween(8_600, InstanceTxt.MAX_BYTES);
  }

  @Test
  void each_client_of_a_large_service_gets_the_instances_of_its_srv_records() throws IOException {
    for (int i = 0; i < 300; i++) {
      // Give 50 of the ports a second instance, and give some instances a weight of 0.
      catalog.instance(web(i % 250).id("i" + i).meta(path("/" + i)).weights(Weights.of(i % 7, 0)));
    }

    assertSameSubsets(server, true, 100);
    assertSameSubsets(server(DnsConfig.builder().recordLimit(7)), true, 7);
    assertSameSubsets(server(DnsConfig.builder().recordLimit(3)), false, 3);
  }

  private static void assertSameSubsets(WireExchange server, boolean tcp, int size)
      throws IOException {
    for (int i = 0; i < 20; i++) {
      InetAddress client = InetAddress.getByName("10.9.0." + i);
      byte[] srv =
          server.send(WireExchange.query(WEB, Type.SRV), client, tcp, WireExchange.NOW_SECONDS);
      byte[] txt =
          server.send(WireExchange.query(WEB, Type.TXT), client, tcp, WireExchange.NOW_SECONDS);
      assertThat(portsInTxt(WireExchange.parse(txt)))
          .hasSize(size)
          .isEqualTo(portsInSrv(WireExchange.parse(srv)));
    }
  }

  @Test
  void txt_that_does_not_fit_where_srv_does_is_truncated_and_complete_over_tcp() {
    for (int i = 0; i < 5; i++) {
      catalog.instance(web(i).meta(path("/".repeat(200))));
    }
    Message srv = server.udp(WireExchange.query(WEB, Type.SRV));

    assertThat(srv.getHeader().getFlag(Flags.TC)).isFalse();
    assertThat(server.udp(WireExchange.query(WEB, Type.TXT)).getHeader().getFlag(Flags.TC))
        .isTrue();
    assertThat(portsInTxt(server.tcp(WireExchange.query(WEB, Type.TXT))))
        .isEqualTo(portsInSrv(srv));
  }

  @Test
  void txt_that_exceeds_a_tcp_message_is_a_truncated_part_of_the_same_instances() {
    String value = "x".repeat(250);
    for (int i = 0; i < 150; i++) {
      catalog.instance(web(i).meta(Map.of("a", value, "b", value, "c", value)));
    }
    Message txt = server.tcp(WireExchange.query(WEB, Type.TXT));

    assertThat(txt.getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(portsInTxt(txt))
        .hasSizeBetween(70, 99)
        .isSubsetOf(portsInSrv(server.tcp(WireExchange.query(WEB, Type.SRV))));
  }

  @Test
  void any_has_txt_only_over_tcp_and_for_the_same_instances_as_srv() {
    catalog.instance(web(80)).instance(web(81)).instance(web(82));
    WireExchange limited = server(DnsConfig.builder().recordLimit(2));

    for (String name : List.of(WEB, "_web._tcp.consul")) {
      Message all = limited.tcp(WireExchange.query(name, Type.ANY));
      assertThat(portsInTxt(all)).hasSize(2).isEqualTo(portsInSrv(all));
      assertThat(portsInTxt(limited.udp(WireExchange.query(name, Type.ANY)))).isEmpty();
    }
  }

  private WireExchange server(DnsConfig.Builder config) {
    return new WireExchange(config.build(), catalog.serviceCatalog());
  }

  private static InstanceBuilder web(int port) {
    return InstanceBuilder.of("web").id("i" + port).node("n1").port(port);
  }

  private static Map<String, String> path(String value) {
    return Map.of("path", value);
  }

  private static List<List<String>> txt(WireExchange server, String name) {
    return txt(server.tcp(WireExchange.query(name, Type.TXT)));
  }

  /** Returns the strings in each TXT record, decoded as one character per byte. */
  private static List<List<String>> txt(Message response) {
    return answers(response, TXTRecord.class).stream()
        .map(
            txt ->
                txt.getStringsAsByteArrays().stream()
                    .map(bytes -> new String(bytes, ISO_8859_1))
                    .toList())
        .toList();
  }

  private static List<Integer> portsInTxt(Message response) {
    return txt(response).stream()
        .map(strings -> Integer.valueOf(strings.get(1).substring("srv-port=".length())))
        .sorted()
        .toList();
  }

  private static List<Integer> portsInSrv(Message response) {
    return answers(response, SRVRecord.class).stream().map(SRVRecord::getPort).sorted().toList();
  }

  private static <T extends Record> List<T> answers(Message response, Class<T> type) {
    return response.getSection(Section.ANSWER).stream()
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }
}
