package io.paceline.dns.internal.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.Weights;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeSource;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests which instances are returned, their weights, and how often each is listed first. */
class SelectionTest {
  private static final String CONSUL = "web.service.consul";
  private static final String BROWSED = "_web._tcp.service.consul";
  private static final long NOW = WireExchange.NOW_SECONDS;

  private final FakeSource catalog = new FakeSource();
  private WireExchange server = server(UnaryOperator.identity());
  private long nowSeconds = NOW;

  private WireExchange server(UnaryOperator<DnsConfig.Builder> settings) {
    for (int i = 1; i <= 9; i++) {
      catalog.node("n" + i, "10.0.0." + i, Map.of());
    }
    return new WireExchange(
        settings.apply(DnsConfig.builder().node("n9")).build(), catalog.serviceCatalog());
  }

  /** Returns a builder for instance N, which runs on node N and listens on port N. */
  private static InstanceBuilder web(int number) {
    return InstanceBuilder.of("web").id("i" + number).node("n" + number).port(number);
  }

  private static Message query(String name, int type) {
    return WireExchange.message(name, type, DClass.IN);
  }

  private Message resolve(Message query, String client) {
    try {
      byte[] wire = query.toWire();
      return WireExchange.parse(server.send(wire, InetAddress.getByName(client), true, nowSeconds));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(client, e);
    }
  }

  private Message resolve(String name, int type) {
    return resolve(query(name, type), "127.0.0.1");
  }

  private static List<Integer> ports(Message response) {
    return response.getSection(Section.ANSWER).stream()
        .map(r -> ((SRVRecord) r).getPort())
        .toList();
  }

  private Set<Integer> ports() {
    return new TreeSet<>(ports(resolve(CONSUL, Type.SRV)));
  }

  private Set<Integer> portsFor(String client) {
    return new TreeSet<>(ports(resolve(query(CONSUL, Type.SRV), client)));
  }

  private int listed() {
    return resolve(BROWSED, Type.PTR).getSection(Section.ANSWER).size();
  }

  /** Returns the SRV weights, keyed by port. */
  private Map<Integer, Integer> weights() {
    Map<Integer, Integer> weights = new TreeMap<>();
    for (var each : resolve(CONSUL, Type.SRV).getSection(Section.ANSWER)) {
      weights.put(((SRVRecord) each).getPort(), ((SRVRecord) each).getWeight());
    }
    return weights;
  }

  @Test
  @Promise("B1")
  void confirmed_suspect_is_skipped_until_it_refutes_and_is_still_found_by_its_name() {
    catalog.instance(web(1)).instance(web(2), SuspicionLevel.SUSPECTED);
    // These responses are cached, so the next ones also show that the cache notices the change.
    assertThat(ports()).containsExactly(1, 2);
    assertThat(listed()).isEqualTo(2);

    catalog.instance(web(2), SuspicionLevel.CONFIRMED);
    assertThat(ports()).containsExactly(1);
    assertThat(listed()).isEqualTo(1);
    assertThat(ports(resolve("i2-n2." + BROWSED, Type.SRV))).containsExactly(2);

    catalog.instance(web(2));
    assertThat(ports()).containsExactly(1, 2);
    assertThat(listed()).isEqualTo(2);
  }

  @Test
  void suspect_is_returned_if_it_is_the_last_instance_that_matches_the_name() {
    catalog.instance(web(2).tags("v2"), SuspicionLevel.CONFIRMED);
    assertThat(ports()).containsExactly(2);
    assertThat(listed()).isEqualTo(1);

    catalog.instance(web(1));
    assertThat(ports(resolve("v2." + CONSUL, Type.SRV))).containsExactly(2);
  }

  @Test
  void suspect_is_skipped_whether_it_or_the_other_instance_has_weight_zero() {
    catalog.instance(web(1)).instance(web(2).weights(Weights.of(0, 0)), SuspicionLevel.CONFIRMED);
    assertThat(ports()).containsExactly(1);

    catalog.instance(web(1), SuspicionLevel.CONFIRMED).instance(web(2).weights(Weights.of(0, 0)));
    assertThat(ports()).containsExactly(2);
  }

  @Test
  void draining_instance_gets_no_new_work_and_is_still_found_by_its_name() {
    long until = 1_000 * (NOW + 60);
    catalog.instance(web(1)).instance(web(2).drainingUntil(Instant.ofEpochMilli(until)));
    assertThat(ports()).containsExactly(1);
    assertThat(listed()).isEqualTo(1);
    assertThat(ports(resolve("i2-n2." + BROWSED, Type.SRV))).containsExactly(2);
  }

  @Test
  @Promise("B1")
  void srv_lookup_and_chooser_agree_on_every_pair_of_instances() {
    List<IntConsumer> states = new ArrayList<>();
    for (SuspicionLevel suspicion : List.of(SuspicionLevel.NONE, SuspicionLevel.CONFIRMED)) {
      states.add(n -> catalog.instance(web(n), suspicion));
      for (Instant until : List.of(Instant.EPOCH, Instant.parse("2100-01-01T00:00:00Z"))) {
        states.add(n -> catalog.instance(web(n).drainingUntil(until), suspicion));
      }
    }
    CheckReport failed = CheckReport.builder("c", HealthStatus.CRITICAL).build();
    states.add(n -> catalog.instance(web(n).putCheckReport(failed)));
    ServiceChooser chooser = ServiceChooser.builder(catalog.serviceCatalog(), "web").build();

    for (IntConsumer first : states) {
      for (IntConsumer second : states) {
        first.accept(1);
        second.accept(2);
        List<ServiceEntry> available = catalog.serviceCatalog().lookup("web").entries();
        assertThat(chooser.selection().entries()).isEqualTo(available);
        assertThat(ports())
            .containsExactlyElementsOf(available.stream().map(ServiceEntry::port).toList());
      }
    }
  }

  @Test
  void draining_instance_is_skipped_whether_it_or_the_other_instance_has_weight_zero() {
    Instant until = Instant.ofEpochSecond(NOW + 60);
    catalog.instance(web(1)).instance(web(2).weights(Weights.of(0, 0)).drainingUntil(until));
    assertThat(ports()).containsExactly(1);

    catalog.instance(web(1).drainingUntil(until)).instance(web(2).weights(Weights.of(0, 0)));
    assertThat(ports()).containsExactly(2);
  }

  @Test
  void weight_rises_with_the_warm_up_without_a_catalog_change() {
    catalog.instance(web(1).weights(Weights.of(10, 1)));
    catalog.instance(
        web(2)
            .weights(Weights.of(10, 1))
            .warmUp(Duration.ofSeconds(20))
            .startedAt(Instant.ofEpochMilli(1_000 * NOW)));
    // Instance 2 is on the first of 20 warm-up steps.
    assertThat(weights()).isEqualTo(Map.of(1, 65_535, 2, 3_277));
    nowSeconds = NOW + 9;
    assertThat(weights()).isEqualTo(Map.of(1, 65_535, 2, 32_768));
    nowSeconds = NOW + 20;
    assertThat(weights()).isEqualTo(Map.of(1, 10, 2, 10));
  }

  @Test
  void weights_are_as_configured_unless_the_selector_reduces_one() {
    catalog.instance(web(1).weights(Weights.of(10, 1)));
    catalog.instance(web(2).weights(Weights.of(65_535, 1)));
    catalog.instance(web(3).weights(Weights.of(3, 1)));
    assertThat(weights()).isEqualTo(Map.of(1, 10, 2, 65_535, 3, 3));
  }

  @Test
  void weight_zero_is_returned_as_the_last_resort_and_never_first() {
    catalog.instance(web(1)).instance(web(2).weights(Weights.of(0, 0))).instance(web(3));
    assertThat(weights()).isEqualTo(Map.of(1, 1, 2, 0, 3, 1));
    for (int i = 0; i < 200; i++) {
      assertThat(ports(resolve(CONSUL, Type.SRV)).get(0)).isNotEqualTo(2);
      assertThat(ports(resolve("_web._tcp.consul.", Type.SRV)).get(0)).isNotEqualTo(2);
    }
    assertThat(resolve(CONSUL, Type.A).getSection(Section.ANSWER)).hasSize(3);
  }

  @Test
  void instances_rotate_if_all_weights_are_zero() {
    catalog.instance(web(1).weights(Weights.of(0, 0)));
    catalog.instance(web(2).weights(Weights.of(0, 0)));
    Set<Integer> first = new TreeSet<>();
    IntStream.range(0, 50).forEach(i -> first.add(ports(resolve(CONSUL, Type.SRV)).get(0)));
    assertThat(first).containsExactly(1, 2);
  }

  @Test
  void instances_come_first_in_proportion_to_their_weights() {
    catalog.instance(web(1).weights(Weights.of(3, 1)).address("10.9.0.1"));
    catalog.instance(web(2).weights(Weights.of(1, 1)).address("10.9.0.2"));
    for (int type : new int[] {Type.SRV, Type.A, Type.PTR}) {
      String name = type == Type.PTR ? BROWSED : CONSUL;
      Map<String, Integer> first = new TreeMap<>();
      for (int i = 0; i < 2_000; i++) {
        var answers = resolve(name, type).getSection(Section.ANSWER);
        assertThat(answers).hasSize(2);
        first.merge(answers.get(0).rdataToString(), 1, Integer::sum);
      }
      // The expected counts are 500 and 1,500, with a standard deviation of 19.
      assertThat(new TreeSet<>(first.values()))
          .as(Type.string(type) + " " + first)
          .hasSize(2)
          .allMatch(n -> Math.abs(n - 500) < 100 || Math.abs(n - 1_500) < 100);
    }
  }

  @Test
  void clients_of_a_limited_response_are_divided_by_weight() throws Exception {
    catalog.instance(web(1).weights(Weights.of(9, 1)).address("10.9.0.1"));
    catalog.instance(web(2).weights(Weights.of(1, 1)).address("10.9.0.2"));
    server = server(config -> config.recordLimit(1));
    List<String> given = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      var answers = resolve(query(CONSUL, Type.A), "192.0.2." + i).getSection(Section.ANSWER);
      assertThat(answers).hasSize(1);
      given.add(answers.get(0).rdataToString());
    }
    assertThat(given.stream().filter("10.9.0.1"::equals).count()).isBetween(223L, 227L);
  }

  /**
   * Makes the server prefer nearby instances. Each member has a round-trip time of 1 ms to itself
   * and 50 ms to the others.
   */
  private void preferShortRoundTrips() {
    catalog.serviceCatalog().setCaller("n9", member -> node -> node.equals(member) ? 0.001 : 0.05);
    server = server(config -> config.near(true));
  }

  @Test
  void query_source_is_the_member_with_the_senders_address() {
    catalog.instance(web(1)).instance(web(2)).instance(web(9));
    preferShortRoundTrips();
    // Run twice to verify that one client's cached response is never served to another.
    for (int i = 0; i < 2; i++) {
      assertThat(portsFor("10.0.0.1")).containsExactly(1);
      assertThat(portsFor("10.0.0.2")).containsExactly(2);
      assertThat(portsFor("127.0.0.1")).containsExactly(9);
      assertThat(portsFor("10.0.0.9")).containsExactly(9);
    }
    assertThat(portsFor("192.0.2.1")).as("not a member's address").containsExactly(1, 2, 9);
  }

  @Test
  void round_trips_are_those_of_the_local_member_even_if_its_node_has_another_name() {
    catalog.instance(web(1)).instance(web(9));
    preferShortRoundTrips();
    server = server(config -> config.near(true).node("paceline-n9"));
    assertThat(portsFor("127.0.0.1")).containsExactly(9);
  }

  private Message resolveForSubnet(String address, int bits) throws UnknownHostException {
    Message query = query(CONSUL, Type.SRV);
    var subnet = new ClientSubnetOption(bits, InetAddress.getByName(address));
    query.addRecord(new OPTRecord(1_232, 0, 0, 0, List.<EDNSOption>of(subnet)), Section.ADDITIONAL);
    // Send from loopback, as a forwarder on this host would.
    return resolve(query, "127.0.0.1");
  }

  private static int scope(Message response) {
    var options = response.getOPT().getOptions(EDNSOption.Code.CLIENT_SUBNET);
    return ((ClientSubnetOption) options.get(0)).getScopePrefixLength();
  }

  @Test
  void query_source_is_a_member_in_the_client_subnet_and_the_response_is_for_that_subnet()
      throws Exception {
    catalog.instance(web(1)).instance(web(2)).instance(web(8));
    preferShortRoundTrips();
    Message whole = resolveForSubnet("10.0.0.2", 32);
    assertThat(ports(whole)).containsExactly(2);
    assertThat(scope(whole)).isEqualTo(32);
    Message part = resolveForSubnet("10.0.0.8", 29); // 10.0.0.8 to 10.0.0.15
    assertThat(ports(part)).containsExactly(8);
    assertThat(scope(part)).isEqualTo(29);
    assertThat(ports(resolveForSubnet("192.0.2.0", 24))).containsExactlyInAnyOrder(1, 2, 8);
  }

  @Test
  void response_is_valid_for_all_clients_if_it_does_not_depend_on_the_source() throws Exception {
    catalog.instance(web(1)).instance(web(2));
    Message response = resolveForSubnet("10.0.0.2", 32);
    assertThat(ports(response)).hasSize(2);
    assertThat(scope(response)).isZero();
  }
}
