package io.paceline.dns.internal.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.ConsulVectorCatalog;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.RawQuery;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.dns.internal.records.InstanceName;
import io.paceline.dns.internal.records.Labels;
import io.paceline.testing.fakes.FakeSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Tests unicast DNS service discovery (RFC 6763). */
class ServiceDiscoveryTest {
  private final FakeSource catalog =
      new FakeSource()
          .node("n1", "10.0.0.1", Map.of())
          .node("al:web", "10.0.0.8", Map.of())
          .node("n6", "2001:db8::6", Map.of());
  private final WireExchange server =
      new WireExchange(
          DnsConfig.builder()
              .alternativeDomains(List.of("svc.example", "other.example"))
              .reverseZones(List.of("10.in-addr.arpa"))
              .build(),
          catalog.serviceCatalog());

  private static InstanceBuilder web(String id) {
    return InstanceBuilder.of("web").id(id).node("n1").port(8080);
  }

  private Message resolve(String name, int type) {
    return server.tcp(RawQuery.of(name, type).build());
  }

  private List<String> targets(String name) {
    return resolve(name, Type.PTR).getSection(Section.ANSWER).stream()
        .map(r -> ((PTRRecord) r).getTarget().toString())
        .sorted()
        .toList();
  }

  private static Record only(Message response) {
    assertThat(response.getSection(Section.ANSWER)).hasSize(1);
    return response.getSection(Section.ANSWER).get(0);
  }

  @Test
  void an_instance_resolves_under_the_name_that_the_current_view_gives_it() {
    catalog.instance(web("a").meta("dnssd-name", "Shop"));
    assertThat(resolve("shop._web._tcp.service.consul", Type.SRV).getRcode())
        .isEqualTo(Rcode.NOERROR);
    assertThat(resolve("shop._web._udp.service.consul", Type.SRV).getRcode())
        .isEqualTo(Rcode.NXDOMAIN);

    catalog.instance(web("a").meta("dnssd-name", "Cart"));
    assertThat(resolve("shop._web._tcp.service.consul", Type.SRV).getRcode())
        .isEqualTo(Rcode.NXDOMAIN);
    assertThat(resolve("cart._web._tcp.service.consul", Type.SRV).getRcode())
        .isEqualTo(Rcode.NOERROR);
  }

  @Test
  void service_types_are_listed_once_each_by_transport() {
    catalog.instance(web("a")).instance(web("b"));
    catalog.instance(InstanceBuilder.of("dns").port(0).node("n1").transport(Transport.UDP));
    assertThat(targets("_services._dns-sd._udp.svc.example"))
        .containsExactly("_dns._udp.svc.example.", "_web._tcp.svc.example.");
    assertThat(targets("_services._dns-sd._udp.other.example"))
        .containsExactly("_dns._udp.other.example.", "_web._tcp.other.example.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"service.consul.", "service.dc1.consul.", "Service.DC1.dc.Consul.", "consul."})
  void each_domain_with_srv_records_can_be_browsed(String domain) {
    catalog.instance(web("a").tags("v2").meta(Map.of("path", "/")));
    String type = "_web._tcp." + domain;
    String instance = "a-n1." + type;

    assertThat(targets("b._dns-sd._udp." + domain)).containsExactly(domain);
    assertThat(targets("_services._dns-sd._udp." + domain)).containsExactly(type);
    assertThat(targets(type)).containsExactly(instance);
    assertThat(only(resolve(instance, Type.SRV)).rdataToString())
        .isEqualToIgnoringCase("0 1 8080 n1.node.dc1.consul.");
    assertThat(only(resolve(instance, Type.TXT)).rdataToString()).isEqualTo("path=/");
    // The intermediate names must exist, because a resolver that uses QNAME minimization (RFC 9156)
    // stops at the first NXDOMAIN.
    assertThat(List.of("_udp.", "_dns-sd._udp.", "_tcp.", "_sub._web._tcp."))
        .allMatch(name -> resolve(name + domain, Type.A).getRcode() == Rcode.NOERROR);
    assertThat(resolve("b-n1." + type, Type.SRV).getRcode()).isEqualTo(Rcode.NXDOMAIN);

    catalog.instance(web("b"));
    assertThat(targets(type)).containsExactly(instance, "b-n1." + type);
    assertThat(targets("_v2._sub." + type)).containsExactly(instance);
  }

  @Test
  void browsing_gives_the_instances_with_additional_records() {
    catalog.instance(web("a").meta(Map.of("path", "/"))).instance(web("b"));
    Message response = resolve("_web._tcp.svc.example", Type.PTR);
    assertThat(targets("_web._tcp.svc.example"))
        .containsExactly("a-n1._web._tcp.svc.example.", "b-n1._web._tcp.svc.example.");
    List<Integer> types =
        response.getSection(Section.ADDITIONAL).stream().map(Record::getType).toList();
    assertThat(types).containsExactly(Type.SRV, Type.SRV, Type.TXT, Type.TXT, Type.A);
  }

  @Test
  void instance_has_an_srv_of_priority_0_whose_target_resolves_in_the_zone_that_was_queried() {
    catalog.instance(web("a").address("10.0.0.5"));
    SRVRecord srv = (SRVRecord) only(resolve("a-n1._web._tcp.svc.example", Type.SRV));
    assertThat(srv.getPriority()).isZero();
    assertThat(srv.getPort()).isEqualTo(8080);
    assertThat(srv.getTarget()).hasToString("0a000005.addr.dc1.svc.example.");
    String target = srv.getTarget().toString();
    assertThat(only(resolve(target, Type.A)).rdataToString()).isEqualTo("10.0.0.5");
    assertThat(resolve("a-n1._web._tcp.svc.example", Type.SRV).getSection(Section.ADDITIONAL))
        .extracting(r -> r.getName().toString())
        .containsExactly(target);
  }

  @Test
  void target_is_the_node_and_its_address_where_the_nodes_name_is_no_host_name() {
    catalog.instance(web("a"));
    catalog.instance(InstanceBuilder.of("colon").port(0).id("c").node("al:web"));
    SRVRecord plain = (SRVRecord) only(resolve("a-n1._web._tcp.svc.example", Type.SRV));
    assertThat(plain.getTarget()).hasToString("n1.node.dc1.svc.example.");
    SRVRecord odd = (SRVRecord) only(resolve("c-al-web._colon._tcp.svc.example", Type.SRV));
    assertThat(odd.getTarget()).hasToString("0a000008.addr.dc1.svc.example.");
  }

  @Test
  void txt_always_exists_and_holds_one_empty_string_without_meta() {
    catalog.instance(web("a"));
    TXTRecord txt = (TXTRecord) only(resolve("a-n1._web._tcp.svc.example", Type.TXT));
    assertThat(txt.rdataToWireCanonical()).containsExactly(0);
  }

  @Test
  void txt_keeps_empty_values_and_the_given_order() {
    Map<String, String> meta = new LinkedHashMap<>();
    meta.put("z", "\0\";");
    meta.put("flag", "");
    meta.put("FLAG", "ignored");
    catalog.instance(web("a").meta(meta));
    TXTRecord txt = (TXTRecord) only(resolve("a-n1._web._tcp.svc.example", Type.TXT));
    assertThat(txt.rdataToWireCanonical())
        .containsExactly(5, 'z', '=', 0, '"', ';', 5, 'f', 'l', 'a', 'g', '=');
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Brother Laser. 2nd floor", "caf\u00e9 \u2615", "\ud83d\ude80 launch", "back\\slash",
        "UPPER lower", "_web", "a@b.c", "\u65e5\u672c\u8a9e"
      })
  void instance_name_may_be_any_text(String name) {
    catalog.instance(web("a").meta(Map.of(InstanceName.META, name)));
    Name type = WireExchange.name("_web._tcp.svc.example");
    PTRRecord pointer = (PTRRecord) only(resolve("_web._tcp.svc.example", Type.PTR));
    assertThat(Labels.before(pointer.getTarget(), type)).containsExactly(name);
    byte[] wire = pointer.getTarget().toWire();
    Message response = server.udp(new RawQuery().question(wire, Type.SRV, 1).build());
    assertThat(((SRVRecord) only(response)).getPort()).isEqualTo(8080);
  }

  @Test
  void name_that_two_instances_request_is_given_to_neither() {
    catalog.instance(web("a").meta(Map.of(InstanceName.META, "Site")));
    catalog.instance(web("b").meta(Map.of(InstanceName.META, "SITE")));
    assertThat(targets("_web._tcp.svc.example"))
        .containsExactly("a-n1._web._tcp.svc.example.", "b-n1._web._tcp.svc.example.");
  }

  @Test
  void name_with_control_characters_is_not_used() {
    catalog.instance(web("a").meta(Map.of(InstanceName.META, "a\nb")));
    assertThat(targets("_web._tcp.svc.example")).containsExactly("a-n1._web._tcp.svc.example.");
  }

  @Test
  void long_names_are_truncated_at_a_code_point_and_stay_different() {
    String common = "\u00e9".repeat(40);
    catalog.instance(web("a").meta(Map.of(InstanceName.META, common + "1")));
    catalog.instance(web("b").meta(Map.of(InstanceName.META, common + "2")));
    Name type = WireExchange.name("_web._tcp.svc.example");
    List<String> names =
        resolve("_web._tcp.svc.example", Type.PTR).getSection(Section.ANSWER).stream()
            .map(r -> Labels.before(((PTRRecord) r).getTarget(), type).get(0))
            .toList();
    assertThat(names).hasSize(2).doesNotHaveDuplicates();
    assertThat(names).allMatch(n -> n.matches("\u00e9{25}-[0-9a-f]{12}"));
  }

  @Test
  void tags_are_subtypes_with_or_without_an_underscore() {
    catalog.instance(web("a").tags("v2")).instance(web("b").tags("_printer"));
    assertThat(targets("_v2._sub._web._tcp.svc.example"))
        .containsExactly("a-n1._web._tcp.svc.example.");
    assertThat(targets("V2._sub._web._tcp.svc.example"))
        .containsExactly("a-n1._web._tcp.svc.example.");
    assertThat(targets("_printer._sub._web._tcp.svc.example"))
        .containsExactly("b-n1._web._tcp.svc.example.");
    assertThat(resolve("_x._sub._web._tcp.svc.example", Type.PTR).getRcode())
        .isEqualTo(Rcode.NXDOMAIN);
    assertThat(resolve("_sub._web._tcp.svc.example", Type.PTR).getRcode()).isEqualTo(Rcode.NOERROR);
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "db", "lb"})
  void domain_enumeration_names_the_domain_itself(String kind) {
    assertThat(targets(kind + "._dns-sd._udp.svc.example")).containsExactly("svc.example.");
  }

  @Test
  void domain_enumeration_under_a_reverse_zone_names_the_service_domain() {
    for (String kind : List.of("b", "db", "lb")) {
      assertThat(targets(kind + "._dns-sd._udp.0.0.0.10.in-addr.arpa"))
          .containsExactly("service.consul.");
    }
  }

  @Test
  void critical_instances_are_not_shown_and_a_type_goes_with_its_last_instance() {
    InstanceBuilder sick =
        web("a").checkReports(List.of(ConsulVectorCatalog.check(HealthStatus.CRITICAL)));
    catalog.instance(sick);
    assertThat(targets("_services._dns-sd._udp.svc.example")).isEmpty();
    assertThat(resolve("_services._dns-sd._udp.svc.example", Type.PTR).getRcode())
        .isEqualTo(Rcode.NOERROR);
    assertThat(resolve("_web._tcp.svc.example", Type.PTR).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    assertThat(resolve("a-n1._web._tcp.svc.example", Type.SRV).getRcode())
        .isEqualTo(Rcode.NXDOMAIN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "svc.example",
        "_tcp.svc.example",
        "_udp.svc.example",
        "_dns-sd._udp.svc.example",
        "node.svc.example",
        "addr.dc1.svc.example"
      })
  void empty_non_terminals_are_nodata(String name) {
    assertThat(resolve(name, Type.PTR).getRcode()).isEqualTo(Rcode.NOERROR);
    assertThat(resolve(name, Type.PTR).getSection(Section.AUTHORITY).get(0).getName())
        .hasToString(name + ".");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_web._tcp.other.consul",
        "x.svc.example",
        "_x._tcp.svc.example",
        "x._services._dns-sd._udp.svc.example",
        "_x._dns-sd._udp.svc.example",
        "a.b.c._web._tcp.svc.example"
      })
  void unknown_names_are_nxdomain(String name) {
    catalog.instance(web("a"));
    assertThat(resolve(name, Type.PTR).getRcode()).isEqualTo(Rcode.NXDOMAIN);
  }

  @Test
  void longest_zone_wins_where_one_lies_below_the_other() {
    WireExchange nested =
        new WireExchange(
            DnsConfig.builder().alternativeDomains(List.of("inner.consul")).build(),
            catalog.instance(web("a")).serviceCatalog());
    Message response = nested.udp(RawQuery.of("_web._tcp.inner.consul", Type.PTR).build());
    assertThat(response.getSection(Section.ANSWER)).hasSize(1);
    Message soa = nested.udp(RawQuery.of("x.inner.consul", Type.A).build());
    assertThat(soa.getSection(Section.AUTHORITY).get(0).getName()).hasToString("inner.consul.");
  }

  @Test
  void reverse_zone_has_its_own_soa_and_the_pointers_of_nodes_and_services() {
    catalog.instance(web("a").address("10.0.0.5"));
    assertThat(targets("1.0.0.10.in-addr.arpa")).containsExactly("n1.node.dc1.consul.");
    assertThat(targets("5.0.0.10.in-addr.arpa")).containsExactly("web.service.dc1.consul.");
    Message missing = resolve("9.9.0.10.in-addr.arpa", Type.PTR);
    assertThat(missing.getRcode()).isEqualTo(Rcode.NXDOMAIN);
    assertThat(missing.getSection(Section.AUTHORITY).get(0).getName())
        .hasToString("10.in-addr.arpa.");
    assertThat(resolve("0.0.10.in-addr.arpa", Type.PTR).getRcode()).isEqualTo(Rcode.NOERROR);
    assertThat(resolve("9.9.10.in-addr.arpa", Type.PTR).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    assertThat(resolve("01.0.0.10.in-addr.arpa", Type.PTR).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    assertThat(resolve("9.0.0.192.in-addr.arpa", Type.PTR).getRcode()).isEqualTo(Rcode.REFUSED);
  }

  @Test
  void generated_names_are_host_name_labels_and_each_resolves_to_its_instance() {
    List<String> ids =
        List.of("a@b", "a:b", "a b", "_c", "-d-", "\u65e5", "\u672c", "x.".repeat(40));
    catalog.node("_", "10.0.0.9", Map.of());
    for (int i = 0; i < ids.size(); i++) {
      catalog.instance(web(ids.get(i)).node("_").port(i + 1));
    }
    assertThat(targets("_web._tcp.consul"))
        .allMatch(name -> name.matches("[a-z0-9]([a-z0-9-]*[a-z0-9])?\\._web\\._tcp\\.consul\\."))
        .extracting(name -> ((SRVRecord) only(resolve(name, Type.SRV))).getPort())
        .containsExactlyInAnyOrder(1, 2, 3, 4, 5, 6, 7, 8);
  }

  @Test
  void reverse_answers_have_the_node_ttl() {
    catalog.instance(web("a").address("10.0.0.5"));
    DnsConfig config = DnsConfig.builder().nodeTtl(Duration.ofSeconds(30)).build();
    WireExchange caching = new WireExchange(config, catalog.serviceCatalog());
    for (String name : List.of("1.0.0.10.in-addr.arpa", "5.0.0.10.in-addr.arpa")) {
      assertThat(only(caching.tcp(WireExchange.query(name, Type.PTR))).getTTL()).isEqualTo(30);
    }
  }

  @Test
  void instances_whose_ids_differ_only_in_case_each_get_a_name_of_their_own() {
    catalog.instance(web("a").port(1)).instance(web("A").port(2));

    assertThat(targets("_web._tcp.svc.example"))
        .extracting(name -> ((SRVRecord) only(resolve(name, Type.SRV))).getPort())
        .containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void an_instance_cannot_request_the_shortened_name_of_another() {
    catalog.instance(web("x".repeat(70)).port(1));
    String label = targets("_web._tcp.svc.example").get(0).replace("._web._tcp.svc.example.", "");

    catalog.instance(web("a").port(2).meta(Map.of(InstanceName.META, label)));

    assertThat(((SRVRecord) only(resolve(label + "._web._tcp.svc.example", Type.SRV))).getPort())
        .isEqualTo(1);
  }
}
