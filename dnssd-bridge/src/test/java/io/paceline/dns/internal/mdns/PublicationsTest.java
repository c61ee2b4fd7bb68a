package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.VirtualLink.ip;
import static io.paceline.dns.internal.mdns.VirtualLink.name;
import static io.paceline.dns.internal.mdns.VirtualLink.web;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.dns.MdnsConfig;
import io.paceline.dns.internal.mdns.Publications.LocalNode;
import io.paceline.dns.internal.records.InstanceTxt;
import io.paceline.dns.internal.records.IpAddress;
import io.paceline.testing.Promise;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Type;

class PublicationsTest {
  private static final NodeEntry OWN = NodeEntry.builder("n1", "10.1.0.1", "dc1").build();
  private static final NodeEntry FAR = NodeEntry.builder("far", "10.9.2.1", "dc1").build();

  private final SnapshotBuilder catalog = new SnapshotBuilder();
  private final MdnsConfig.Builder config =
      MdnsConfig.builder().links(List.of(ip("10.9.0.1"))).publish(List.of("web", "a*"));

  private List<IpAddress> onLinks = List.of(IpAddress.parse("10.9.0.1"));

  private void add(NodeEntry node, InstanceBuilder instance) {
    catalog.putNode(node);
    catalog.put(ServiceEntry.of(instance.node(node.name()).build(), node));
  }

  private Publications publications() {
    LocalNode local = new LocalNode("n1", name("h.local."), onLinks);
    List<LinkAddress> link = List.of(new LinkAddress(ip("10.9.0.1"), 23));
    return new Publications(config.build(), local, link, catalog.snapshot());
  }

  private List<String> targets() {
    return publications().all().stream()
        .flatMap(publication -> publication.records().stream())
        .filter(record -> record.type() == Type.SRV)
        .map(record -> Publication.firstLabel(record.name()) + " " + record.target())
        .toList();
  }

  @Test
  void only_available_instances_of_this_node_and_the_chosen_services_are_published() {
    add(OWN, web("warning").putCheckReport(Catalogs.check(HealthStatus.WARNING)));
    add(OWN, web("critical").putCheckReport(Catalogs.check(HealthStatus.CRITICAL)));
    add(OWN, web("draining").drainingUntil(Instant.ofEpochSecond(1)));
    add(OWN, web("imported").meta(Map.of(Origin.META, "mdns")));
    add(OWN, web("other").service("db"));
    add(FAR, web("far"));
    assertThat(targets()).containsExactly("warning h.local.");
  }

  @ParameterizedTest
  @CsvSource({
    "10.9.0.1, h.local.",
    "0.0.0.0, h.local.",
    "10.9.0.2, paceline-addr-0a090002.local.",
    "fd00::1, paceline-addr-fd000000000000000000000000000001.local.",
    "db.example, db.example."
  })
  void the_target_leads_to_the_registered_address(String address, String target) {
    add(OWN, web("a").address(address));
    assertThat(targets()).containsExactly("a " + target);
  }

  @Test
  void with_two_interfaces_the_target_is_the_same_on_both() {
    onLinks = List.of(IpAddress.parse("10.9.0.1"), IpAddress.parse("10.9.0.101"));
    add(OWN, web("a").address("10.9.0.1"));
    assertThat(targets()).containsExactly("a paceline-addr-0a090001.local.");
  }

  @Test
  void another_node_that_asks_for_the_same_name_does_not_rename_an_instance() {
    add(OWN, web("Acme Box").id("page"));
    add(FAR, web("Acme Box").id("page"));
    assertThat(targets()).containsExactly("Acme Box h.local.");
  }

  @Test
  void an_import_does_not_take_the_name_of_a_registered_instance() {
    add(OWN, web("a"));
    add(OWN, web("a").id("copy").meta(Map.of(Origin.META, "mdns")));
    assertThat(targets()).containsExactly("a h.local.");
  }

  @Test
  void a_generated_name_has_a_digest_only_if_it_needs_one_to_be_unique() {
    for (String id : List.of("10.0.0.1", "a.b", "a-b")) {
      add(OWN, InstanceBuilder.of("web").id(id).port(80));
    }
    assertThat(targets())
        .doesNotHaveDuplicates()
        .map(target -> target.replaceAll("[0-9a-f]{12}", "DIGEST"))
        .containsExactly(
            "10-0-0-1-n1 h.local.", "a-b-n1-DIGEST h.local.", "a-b-n1-DIGEST h.local.");
  }

  @Test
  void an_instance_that_cannot_be_published_is_rejected_with_the_reason() {
    add(OWN, web("type").service("a_b"));
    add(OWN, web("loopback").address("127.0.0.1"));
    assertThat(targets()).isEmpty();
    assertThat(publications().rejected())
        .containsOnlyKeys("type", "loopback")
        .containsEntry("type", "its service name is not a valid service type");
  }

  @Test
  @Promise("D1")
  void txt_has_the_selected_meta_that_fits_a_packet() {
    Map<String, String> meta = new TreeMap<>(Map.of("api-key", "x", "path", "/", "z", ""));
    List.of("a", "b", "c", "d", "e").forEach(key -> meta.put(key, "x".repeat(238)));
    add(OWN, web("a").replacing().meta(meta));
    assertThat(txtKeys()).containsExactly("a", "b", "c", "d", "path", "z");

    config.txtKeys(List.of("path", "api-key"));
    assertThat(txtKeys()).containsExactly("api-key", "path");
  }

  private List<String> txtKeys() {
    return publications().all().stream()
        .flatMap(publication -> publication.records().stream())
        .filter(record -> record.type() == Type.TXT)
        .flatMap(record -> InstanceTxt.parse(record.data()).keySet().stream())
        .toList();
  }

  @Test
  void names_are_precomposed_which_can_make_them_too_long() {
    add(OWN, web("Cafe\u0301"));
    add(OWN, web("\u0958".repeat(21)).id("long"));
    assertThat(targets()).containsExactly("Caf\u00e9 h.local.");
    assertThat(publications().rejected()).containsOnlyKeys("long");
  }

  @Test
  void instances_beyond_the_limit_are_rejected() {
    IntStream.rangeClosed(0, Publications.MAX_INSTANCES).forEach(i -> add(OWN, web("i" + i)));
    assertThat(targets()).hasSize(Publications.MAX_INSTANCES);
    assertThat(publications().rejected()).hasSize(1);
  }

  @Test
  void host_name_is_derived_from_the_node() {
    assertThat(Publications.hostName("my.host")).hasToString("paceline-my-host.local.");
  }

  @Test
  void an_instance_without_a_port_is_published() {
    add(OWN, web("info").port(0));
    assertThat(targets()).containsExactly("info h.local.");
  }

  @ParameterizedTest
  @CsvSource({"*, db web webmail", "WEB*, web webmail", "web, web"})
  void a_pattern_selects_the_local_instances_of_the_matching_services(
      String pattern, String published) {
    config.publish(List.of(pattern));
    for (String service : List.of("web", "webmail", "db")) {
      add(OWN, InstanceBuilder.of(service).port(80));
    }
    add(FAR, InstanceBuilder.of("webshop").port(80));

    assertThat(targets())
        .map(target -> target.substring(0, target.indexOf('-')))
        .containsExactlyInAnyOrder(published.split(" "));
  }
}
