package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.VirtualLink.flagged;
import static io.paceline.dns.internal.mdns.VirtualLink.name;
import static io.paceline.dns.internal.mdns.VirtualLink.query;
import static io.paceline.dns.internal.mdns.VirtualLink.response;
import static io.paceline.dns.internal.mdns.VirtualLink.source;
import static io.paceline.dns.internal.mdns.VirtualLink.web;
import static io.paceline.dns.internal.mdns.VirtualLink.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.internal.mdns.VirtualLink.Host;
import io.paceline.dns.internal.mdns.VirtualLink.Sent;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Tests the content and timing of responses to mDNS queries (RFC 6762 sections 5 to 7, 11 and 18).
 */
class RespondingTest {
  private static final PacketSource CLIENT = source("10.9.0.7", 5353);
  private static final PacketSource LEGACY = source("10.9.0.7", 40_000);
  private static final String BROWSE = "_web._tcp.local. PTR";
  private static final String POINTER = BROWSE + " 4500 shop._web._tcp.local.";

  private final VirtualLink link = new VirtualLink(1);
  private final Host host = link.add("h", "10.9.0.1");

  @BeforeEach
  void establish() {
    host.publish(web("Shop").build());
    link.run(5_000);
  }

  /**
   * Asserts that exactly one packet is sent in the next two seconds, after a delay within the given
   * range. Returns that packet.
   */
  private Sent responseAfter(long minMillis, long maxMillis) {
    long start = link.now();
    List<Sent> sent = link.run(2_000);
    assertThat(sent).hasSize(1);
    assertThat(sent.get(0).time() - start).isBetween(minMillis, maxMillis);
    return sent.get(0);
  }

  private void assertSilence() {
    assertThat(link.run(2_000)).isEmpty();
  }

  @Test
  void unique_records_are_multicast_immediately_without_id_or_question() {
    Message query = query("SHOP._web._tcp.local. ANY");
    query.getHeader().setID(7);
    link.receive(CLIENT, query);
    Sent sent = responseAfter(0, 0);
    assertThat(sent.to()).isNull();
    assertThat(sent.bytes()).startsWith(0, 0, 0x84, 0, 0, 0);
    assertThat(sent.answers())
        .containsExactly(
            "Shop._web._tcp.local. SRV 120 flush", "Shop._web._tcp.local. TXT 4500 flush");
  }

  @Test
  void a_shared_record_is_delayed_and_brings_all_that_resolves_it() {
    link.receive(CLIENT, query(BROWSE));
    assertThat(responseAfter(20, 120).section(Section.ADDITIONAL))
        .containsExactly(
            "Shop._web._tcp.local. SRV 120 flush",
            "h.local. A 120 flush",
            "h.local. NSEC 120 flush",
            "Shop._web._tcp.local. TXT 4500 flush");
  }

  @Test
  void each_packet_of_a_large_response_resolves_its_own_instances() {
    host.publish(
        IntStream.range(0, 80).mapToObj(i -> web("i" + i).build()).toArray(ServiceInstance[]::new));
    link.run(5_000);
    link.receive(CLIENT, query(BROWSE));
    List<Sent> packets = link.run(2_000);
    assertThat(packets).hasSizeGreaterThan(1).flatMap(Sent::answers).hasSize(80);
    for (Sent packet : packets) {
      for (Record pointer : packet.message().getSection(Section.ANSWER)) {
        String name = pointer.rdataToString();
        assertThat(packet.section(Section.ADDITIONAL))
            .contains(name + " SRV 120 flush", name + " TXT 4500 flush", "h.local. A 120 flush");
      }
    }
  }

  @Test
  void several_questions_are_delayed_and_aggregated_with_other_queries() {
    link.receive(CLIENT, query("h.local. A", "other.local. A"));
    link.receive(source("10.9.0.8", 5353), query("_services._dns-sd._udp.local. PTR"));
    assertThat(responseAfter(20, 120).answers()).hasSize(2);
  }

  @Test
  void a_missing_type_is_reported_missing_only_for_our_unique_names() {
    link.receive(CLIENT, query("h.local. AAAA"));
    Record answer = responseAfter(0, 0).message().getSection(Section.ANSWER).get(0);
    assertThat(((NSECRecord) answer).getTypes()).containsExactly(Type.A);
    link.receive(CLIENT, query("other.local. A", "_web._tcp.local. TXT"));
    assertSilence();
  }

  @Test
  void an_nsec_record_is_compressed_and_is_recognized_in_both_forms() {
    Message query = query("h.local. AAAA");
    link.receive(CLIENT, query);
    byte[] compressed = responseAfter(0, 0).bytes();
    assertThat(compressed).endsWith(0, 5, 0xc0, 12, 0, 1, 0x40); // length, pointer, bitmap

    for (byte[] duplicate :
        List.of(compressed, response("h.local. NSEC 120 h.local. A").toWire())) {
      link.receive(CLIENT, duplicate);
      link.receive(CLIENT, query);
      assertSilence();
    }
  }

  @Test
  void a_known_answer_suppresses_until_half_of_its_ttl() {
    link.receive(CLIENT, with(query(BROWSE), Section.ANSWER, POINTER.replace("4500", "2250")));
    assertSilence();
    link.receive(CLIENT, with(query(BROWSE), Section.ANSWER, POINTER.replace("4500", "2249")));
    responseAfter(20, 120);
  }

  @Test
  void a_partly_known_rrset_is_sent_whole_with_the_other_family() {
    link.add("two", "10.9.0.2", "10.9.0.3", "fd00::2").publish();
    link.run(5_000);
    link.receive(CLIENT, with(query("two.local. A"), Section.ANSWER, "two.local. A 120 10.9.0.2"));
    Sent sent = responseAfter(0, 0);
    assertThat(sent.answers()).hasSize(2);
    assertThat(sent.section(Section.ADDITIONAL)).containsExactly("two.local. AAAA 120 flush");
  }

  @Test
  void each_truncated_packet_extends_the_wait_for_known_answers() {
    link.receive(CLIENT, flagged(query(BROWSE), Flags.TC));
    link.run(300);
    link.receive(CLIENT, flagged(query(), Flags.TC));
    responseAfter(400, 500);
  }

  @Test
  void later_known_answers_count_only_for_their_source() {
    link.receive(CLIENT, flagged(query(BROWSE), Flags.TC));
    link.receive(CLIENT, with(query(), Section.ANSWER, POINTER));
    assertSilence();
    link.receive(source("10.9.0.8", 5353), flagged(query(BROWSE), Flags.TC));
    link.receive(CLIENT, with(query(), Section.ANSWER, POINTER));
    responseAfter(400, 500);
  }

  @Test
  void another_responders_answer_replaces_ours_unless_its_ttl_is_lower() {
    link.receive(CLIENT, query(BROWSE));
    link.receive(CLIENT, response(POINTER));
    assertSilence();
    link.receive(CLIENT, query(BROWSE));
    link.receive(CLIENT, response(POINTER.replace("4500", "4499")));
    responseAfter(20, 120);
  }

  @Test
  void a_record_is_multicast_once_a_second_and_four_times_against_probes() {
    Message probe = with(query("h.local. ANY"), Section.AUTHORITY, "h.local. A 120 10.9.0.7");
    assertThat(responsesToASecondOf(query("h.local. A"))).isOne();
    assertThat(responsesToASecondOf(probe)).isEqualTo(4);
  }

  private int responsesToASecondOf(Message query) {
    int count = 0;
    for (int i = 0; i < 99; i++) {
      link.receive(CLIENT, query);
      count += link.run(10).size();
    }
    return count;
  }

  @Test
  void a_qu_probe_is_answered_immediately_in_spite_of_the_rate_limit() {
    link.receive(CLIENT, query("h.local. A"));
    link.run(10);
    Message probe = query("h.local. ANY QU", "x.local. ANY QU");
    link.receive(CLIENT, with(probe, Section.AUTHORITY, "h.local. A 120 10.9.0.7"));
    assertThat(link.run(0)).map(Sent::to).containsExactly(CLIENT);
  }

  @Test
  void qu_and_direct_queries_get_unicast_for_a_quarter_of_the_ttl() {
    PacketSource direct = new PacketSource(CLIENT.address(), CLIENT.local(), true);
    link.receive(direct, query("h.local. A"));
    assertThat(responseAfter(0, 0).to()).isEqualTo(direct);
    link.receive(CLIENT, query("h.local. A QU"));
    assertThat(responseAfter(0, 0).to()).isEqualTo(CLIENT);
    link.run(30_000);
    link.receive(CLIENT, query("h.local. A QU"));
    assertThat(responseAfter(0, 0).to()).isNull();
  }

  @Test
  @Promise("D2")
  void no_unicast_leaves_the_subnet() {
    link.receive(new PacketSource(CLIENT.address(), null, true), query("h.local. A"));
    link.receive(new PacketSource(LEGACY.address(), null, false), query("h.local. A"));
    assertSilence();
    link.receive(new PacketSource(CLIENT.address(), null, false), query("h.local. A QU"));
    assertThat(responseAfter(0, 0).to()).isNull();
  }

  @Test
  void a_legacy_query_gets_a_conventional_response() {
    Message query = query("Shop._web._tcp.local. SRV");
    query.getHeader().setID(7);
    link.receive(LEGACY, query);
    Sent sent = responseAfter(0, 0);
    assertThat(sent.to()).isEqualTo(LEGACY);
    assertThat(sent.message().getHeader().getID()).isEqualTo(7);
    assertThat(sent.message().getQuestion()).isEqualTo(query.getQuestion());
    assertThat(sent.answers()).containsExactly("Shop._web._tcp.local. SRV 10");
    assertThat(sent.bytes()).containsSequence(name("h.local.").toWire());

    link.receive(LEGACY, query("h.local. AAAA"));
    assertThat(responseAfter(0, 0).answers()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"30, 512, true", "700, 700, true", "65000, 1452, false"})
  void a_legacy_response_has_the_edns_size(int size, int maxBytes, boolean truncated) {
    host.publish(
        IntStream.range(0, 50).mapToObj(i -> web("i" + i).build()).toArray(ServiceInstance[]::new));
    link.run(5_000);
    Message query = query(BROWSE);
    query.addRecord(new OPTRecord(size, 0, 0), Section.ADDITIONAL);
    link.receive(LEGACY, query);
    Sent sent = responseAfter(0, 0);
    assertThat(sent.bytes().length).isBetween(maxBytes - 40, maxBytes);
    assertThat(sent.message().getHeader().getFlag(Flags.TC)).isEqualTo(truncated);
    assertThat(sent.message().getOPT()).isNotNull();
  }

  @Test
  void other_opcodes_response_codes_and_classes_are_ignored() {
    Message notify = query("h.local. A");
    notify.getHeader().setOpcode(Opcode.NOTIFY);
    Message failed = query("h.local. A");
    failed.getHeader().setRcode(Rcode.SERVFAIL);
    Message chaos = Message.newQuery(Record.newRecord(name("h.local."), Type.A, DClass.CH));
    List.of(notify, failed, chaos, flagged(query("h.local. A"), Flags.QR))
        .forEach(message -> link.receive(CLIENT, message));
    assertSilence();
  }

  @Test
  void unicast_responses_and_delayed_queries_are_limited() {
    IntStream.range(0, 1_100).forEach(i -> link.receive(LEGACY, query("h.local. A")));
    assertThat(link.run(1_000)).hasSize(MulticastSender.MAX_UNICASTS_PER_SECOND);
    IntStream.range(0, 100)
        .forEach(i -> link.receive(source("10.9.0." + i, 5353), query(BROWSE + " QU")));
    assertThat(link.run(0)).hasSize(100 - MdnsQueries.MAX_DELAYED_RESPONSES);
    assertThat(link.run(120)).hasSize(MdnsQueries.MAX_DELAYED_RESPONSES);
  }
}
