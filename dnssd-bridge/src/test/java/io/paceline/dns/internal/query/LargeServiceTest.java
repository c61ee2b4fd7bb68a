package io.paceline.dns.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.DnsConfig;
import io.paceline.testing.fakes.FakeSource;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests a service with more instances than fit in one response. */
class LargeServiceTest {
  private static final int INSTANCES = 500;
  private static final String WEB = "web.service.consul";

  private final FakeSource catalog = new FakeSource();
  private final WireExchange server =
      new WireExchange(DnsConfig.builder().node("n1").build(), catalog.serviceCatalog());

  @BeforeEach
  void register() {
    catalog.node("n1", "10.0.0.1", Map.of());
    for (int i = 0; i < INSTANCES; i++) {
      catalog.instance(web(i));
    }
  }

  private static InstanceBuilder web(int number) {
    return InstanceBuilder.of("web")
        .id("i" + number)
        .node("n1")
        .address("10.1." + number / 200 + "." + (1 + number % 200))
        .port(1_000 + number);
  }

  private Message resolve(byte[] query, String client, boolean tcp) {
    return resolve(server, query, client, tcp);
  }

  private static Message resolve(WireExchange server, byte[] query, String client, boolean tcp) {
    try {
      InetAddress from = InetAddress.getByName(client);
      return WireExchange.parse(server.send(query, from, tcp, WireExchange.NOW_SECONDS));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(client, e);
    }
  }

  private static Set<Record> answers(Message response) {
    return new HashSet<>(response.getSection(Section.ANSWER));
  }

  @Test
  void only_a_loopback_client_gets_more_than_1232_bytes_over_udp() {
    byte[] query = WireExchange.query(WEB, Type.SRV, 4_096);
    assertThat(resolve(query, "127.0.0.1", false).numBytes()).isBetween(3_900, 4_096);
    assertThat(resolve(query, "::1", false).numBytes()).isBetween(3_900, 4_096);
    assertThat(resolve(query, "10.0.0.7", false).numBytes()).isBetween(1_100, 1_232);
  }

  @ParameterizedTest
  @ValueSource(ints = {Type.A, Type.SRV})
  void client_gets_the_same_instances_each_time_in_another_order(int type) {
    byte[] query = WireExchange.query(WEB, type, 1_232);
    Message first = resolve(query, "192.0.2.7", false);
    assertThat(first.getHeader().getFlag(Flags.TC)).isTrue();
    Set<Record> leading = new HashSet<>();
    for (int i = 0; i < 50; i++) {
      Message next = resolve(query, "192.0.2.7", false);
      assertThat(answers(next)).isEqualTo(answers(first));
      leading.add(next.getSection(Section.ANSWER).get(0));
    }
    assertThat(leading).hasSizeGreaterThan(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 50, 250})
  void clients_with_neighbouring_addresses_get_every_instance_equally_often(int clients) {
    Map<Record, Integer> given = new HashMap<>();
    int most = 0;
    for (int i = 0; i < clients; i++) {
      Message response = resolve(WireExchange.query(WEB, Type.SRV, 1_232), "10.0.0." + i, false);
      Set<Record> answers = answers(response);
      answers.forEach(each -> given.merge(each, 1, Integer::sum));
      most = Math.max(most, answers.size());
    }
    double expected = (double) clients * most / INSTANCES;
    assertThat(given.values()).allMatch(times -> Math.abs(times - expected) <= 3);
    assertThat(given).hasSizeGreaterThanOrEqualTo((int) (INSTANCES * Math.min(1, expected * 0.7)));
  }

  @Test
  void clients_on_different_hosts_that_query_over_loopback_get_different_instances() {
    byte[] query = WireExchange.query(WEB, Type.SRV, 512);
    catalog.node("n2", "10.0.0.2", Map.of());
    var other = new WireExchange(DnsConfig.builder().node("n2").build(), catalog.serviceCatalog());
    Set<Record> here = answers(resolve(query, "127.0.0.1", false));
    assertThat(answers(resolve(query, "::1", false))).isEqualTo(here);
    assertThat(answers(resolve(query, "10.0.0.1", false))).isEqualTo(here);
    assertThat(answers(resolve(other, query, "10.0.0.1", false))).as("any server").isEqualTo(here);
    assertThat(answers(resolve(other, query, "127.0.0.1", false)))
        .doesNotContainAnyElementsOf(here);
  }

  @Test
  void added_or_removed_instance_barely_changes_a_clients_subset() {
    byte[] query = WireExchange.query(WEB, Type.SRV, 1_232);
    Set<Record> before = answers(resolve(query, "192.0.2.7", false));
    for (int i = 0; i < 20; i++) {
      catalog.remove(web(i).build());
      Set<Record> after = answers(resolve(query, "192.0.2.7", false));
      Set<Record> added = new HashSet<>(after);
      added.removeAll(before);
      assertThat(added).hasSizeLessThanOrEqualTo(2);
      before = after;
    }
  }

  @Test
  void response_by_tcp_has_as_many_records_of_a_type_as_bind_accepts() {
    for (int type : new int[] {Type.A, Type.SRV}) {
      byte[] query = WireExchange.query(WEB, type);
      Message response = resolve(query, "192.0.2.7", true);
      assertThat(response.getSection(Section.ANSWER)).hasSize(100);
      assertThat(response.getHeader().getFlag(Flags.TC)).isFalse();
      assertThat(answers(resolve(query, "192.0.2.7", true))).isEqualTo(answers(response));
    }
    Message listed =
        resolve(WireExchange.query("_web._tcp.service.consul", Type.PTR), "192.0.2.7", true);
    assertThat(listed.getSection(Section.ANSWER)).hasSize(100);
  }

  @Test
  void limited_response_has_the_addresses_of_its_own_targets_and_no_others() {
    Message response = resolve(WireExchange.query(WEB, Type.SRV), "192.0.2.7", true);
    assertThat(response.getSection(Section.ADDITIONAL).stream().map(Record::getName))
        .containsExactlyInAnyOrderElementsOf(
            response.getSection(Section.ANSWER).stream()
                .map(each -> ((SRVRecord) each).getTarget())
                .toList());
  }

  @Test
  void subset_of_instances_on_one_host_has_that_hosts_address_for_each() {
    for (int i = 0; i < INSTANCES; i++) {
      catalog.instance(web(i).address("10.1.0.1"));
    }
    for (int client = 0; client < 20; client++) {
      Message response = resolve(WireExchange.query(WEB, Type.SRV), "10.0.0." + client, true);
      assertThat(response.getSection(Section.ADDITIONAL))
          .extracting(Record::getName)
          .hasSize(100)
          .containsOnly(WireExchange.name("0a010001.addr.dc1.consul"));
    }
  }

  @Test
  void the_record_limit_applies_to_every_type() {
    var limited =
        new WireExchange(DnsConfig.builder().recordLimit(2).build(), catalog.serviceCatalog());
    for (int type : List.of(Type.A, Type.SRV, Type.TXT)) {
      assertThat(limited.tcp(WireExchange.query(WEB, type)).getSection(Section.ANSWER))
          .as(Type.string(type))
          .hasSize(2);
    }
    Message listed = limited.tcp(WireExchange.query("_web._tcp.service.consul", Type.PTR));
    assertThat(listed.getSection(Section.ANSWER)).hasSize(2);
    catalog.node("n2", "10.0.0.2", Map.of("a", "1", "b", "2", "c", "3"));
    Message meta = limited.tcp(WireExchange.query("n2.node.consul", Type.TXT));
    assertThat(meta.getSection(Section.ANSWER)).hasSize(2);
  }

  @Test
  void last_resort_instances_are_returned_only_if_no_others_remain() {
    for (int i = 50; i < INSTANCES; i++) {
      catalog.instance(web(i).weights(Weights.of(0, 0)));
    }
    for (int client = 0; client < 20; client++) {
      Message response = resolve(WireExchange.query(WEB, Type.SRV), "10.0.0." + client, true);
      List<Integer> weights =
          response.getSection(Section.ANSWER).stream()
              .map(each -> ((SRVRecord) each).getWeight())
              .toList();
      assertThat(weights.stream().collect(Collectors.groupingBy(w -> w, Collectors.counting())))
          .isEqualTo(Map.of(0, 50L, 1, 50L));
      assertThat(weights.get(0)).isEqualTo(1);
    }
  }

  @Test
  void response_by_udp_is_as_large_as_the_client_accepts_only_over_loopback() {
    byte[] query = WireExchange.query(WEB, Type.SRV, 8_192);
    Message near = resolve(query, "127.0.0.1", false);
    assertThat(near.getHeader().getFlag(Flags.TC)).isFalse();
    assertThat(near.getSection(Section.ANSWER)).hasSize(100);
    assertThat(near.numBytes()).isGreaterThan(5_000);
    Message far = resolve(query, "192.0.2.7", false);
    assertThat(far.getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(far.numBytes()).isBetween(1_100, 1_232);
  }
}
