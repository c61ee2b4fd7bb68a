package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.VirtualLink.ip;
import static io.paceline.dns.internal.mdns.VirtualLink.query;
import static io.paceline.dns.internal.mdns.VirtualLink.response;
import static io.paceline.dns.internal.mdns.VirtualLink.source;
import static io.paceline.dns.internal.mdns.VirtualLink.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.records.Labels;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Tests the mDNS browser on a simulated link in virtual time. Its queries are decoded with dnsjava.
 */
class BrowserTest implements MdnsOutbox {
  private static final PacketSource DEVICE = source("10.9.0.7", 5353);
  private static final String BROWSE = "_ipp._tcp.local. PTR";
  private static final String POINTER = BROWSE + " 4500 a._ipp._tcp.local.";
  private static final String SERVICE = "a._ipp._tcp.local. SRV 120 0 0 631 h.local.";
  private static final String TEXT = "a._ipp._tcp.local. TXT 4500 rp=x";
  private static final String ADDRESS = "h.local. A 120 10.9.0.7";

  private final List<Message> sent = new ArrayList<>();
  private List<LinkAddress> link = List.of(new LinkAddress(ip("10.9.0.1"), 24));
  private long now;

  private final Browser browser = new Browser(List.of("_ipp._tcp"), this);

  @BeforeEach
  void start() {
    scanAt(0);
  }

  @Override
  public int maxPacketBytes() {
    return VirtualLink.PACKET_BYTES;
  }

  @Override
  public void multicast(byte[] packet) {
    assertThat(packet.length).isLessThanOrEqualTo(maxPacketBytes());
    try {
      sent.add(new Message(packet));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void unicast(PacketSource to, byte[] packet) {
    throw new AssertionError("queries are multicast");
  }

  private void receive(PacketSource from, Message message) throws IOException {
    browser.onMessage(now, from, MdnsMessage.parse(message.toWire()));
  }

  private void announce(String... records) throws IOException {
    receive(DEVICE, response(records));
  }

  private Browser.Scan scanAt(long millis) {
    now = millis;
    sent.clear();
    return browser.scan(now, link);
  }

  private List<String> instancesAt(long millis) {
    return scanAt(millis).instances().stream()
        .map(one -> one.label() + " " + one.toInstance().address().orElseThrow() + ":" + one.port())
        .toList();
  }

  private List<String> questions() {
    return sent.stream()
        .flatMap(query -> query.getSection(Section.QUESTION).stream())
        .map(question -> question.getName() + " " + Type.string(question.getType()))
        .toList();
  }

  private List<String> knownAnswers() {
    return sent.stream()
        .flatMap(query -> query.getSection(Section.ANSWER).stream())
        .map(Record::rdataToString)
        .toList();
  }

  @Test
  void queries_continue_at_doubling_intervals_and_begin_again_with_a_new_address()
      throws IOException {
    List<Integer> seconds = new ArrayList<>();
    for (int second = 1; second < 70; second++) {
      scanAt(second * 1_000L);
      if (questions().contains(BROWSE)) {
        seconds.add(second);
      }
    }
    assertThat(seconds).containsExactly(1, 3, 7, 15, 31, 63);
    link = List.of(new LinkAddress(ip("10.9.0.101"), 24));
    scanAt(70_000);
    assertThat(questions()).containsExactly(BROWSE);
  }

  @Test
  void a_scan_is_incomplete_until_the_link_could_respond_and_while_it_is_down() throws IOException {
    assertThat(scanAt(2_000).complete()).isFalse();
    assertThat(scanAt(3_000).complete()).isTrue();
    List<LinkAddress> up = link;
    link = List.of();
    assertThat(scanAt(10_000).complete()).isFalse();
    link = up;
    assertThat(scanAt(11_000).complete()).isFalse();
    assertThat(questions()).containsExactly(BROWSE);
    assertThat(scanAt(14_000).complete()).isTrue();
  }

  @Test
  void missing_records_are_queried() throws IOException {
    announce(POINTER);
    assertThat(instancesAt(100)).isEmpty();
    assertThat(questions()).containsOnly("a._ipp._tcp.local. SRV", "a._ipp._tcp.local. TXT");
    announce(SERVICE, TEXT);
    assertThat(instancesAt(200)).isEmpty();
    assertThat(questions()).containsOnly("h.local. A", "h.local. AAAA");
    announce(ADDRESS);
    assertThat(instancesAt(300)).containsExactly("a 10.9.0.7:631");
  }

  @Test
  void records_are_refreshed_from_80_percent_and_an_instance_ends_with_its_srv_record()
      throws IOException {
    announce(POINTER, SERVICE.replace("120", "1000"), TEXT, ADDRESS.replace("120", "4500"));
    scanAt(750_000);
    assertThat(questions()).containsExactly(BROWSE);
    assertThat(knownAnswers()).containsExactly("a._ipp._tcp.local.");
    for (long millis : List.of(825_000L, 875_000L, 925_000L, 975_000L)) {
      assertThat(instancesAt(millis)).hasSize(1);
      assertThat(questions()).containsOnly("a._ipp._tcp.local. SRV", BROWSE);
      assertThat(knownAnswers()).isEmpty();
    }
    assertThat(instancesAt(1_000_000)).isEmpty();
  }

  @Test
  void a_goodbye_removes_only_its_own_record() throws IOException {
    announce(POINTER, SERVICE, TEXT, ADDRESS, "h.local. A 120 172.17.0.1");
    announce("h.local. A 0 172.17.0.1");
    assertThat(instancesAt(2_000)).containsExactly("a 10.9.0.7:631");
    announce(POINTER.replace("4500", "0"));
    assertThat(instancesAt(4_000)).isEmpty();
  }

  @Test
  void a_record_that_is_announced_again_survives_its_goodbye() throws IOException {
    announce(POINTER, SERVICE, TEXT, ADDRESS);
    announce(POINTER.replace("4500", "0"));
    announce(POINTER);
    assertThat(instancesAt(2_000)).hasSize(1);
  }

  @Test
  void an_address_may_precede_its_srv_record() throws IOException {
    announce(ADDRESS, TEXT, SERVICE, POINTER);
    assertThat(instancesAt(0)).hasSize(1);
  }

  @Test
  void the_cache_flush_bit_replaces_older_records_but_not_those_of_its_response()
      throws IOException {
    announce(POINTER, SERVICE, TEXT, ADDRESS);
    now = 1_001;
    Message moved = response();
    for (String address : List.of("10.9.0.8", "10.9.0.9")) {
      int flush = DClass.IN | MdnsMessage.CLASS_TOP_BIT;
      moved.addRecord(
          new ARecord(Name.fromString("h.local."), flush, 120, ip(address)), Section.ANSWER);
    }
    receive(DEVICE, moved);
    assertThat(instancesAt(2_001)).containsExactly("a 10.9.0.8:631");
  }

  @Test
  void a_loopback_address_is_imported_from_the_loopback_interface() throws IOException {
    link = List.of(new LinkAddress(ip("127.0.0.1"), 8));
    announce(POINTER, SERVICE, TEXT, "h.local. A 120 127.0.0.1");
    assertThat(instancesAt(0)).containsExactly("a 127.0.0.1:631");
  }

  @ParameterizedTest
  @CsvSource({
    "10.1.0.1 10.9.0.7, 10.9.0.7",
    "fd00::7 10.1.0.1, 10.1.0.1",
    "fe80::7 fd00::7, fd00::7",
    "127.0.1.1 0.0.0.0 224.0.0.1 255.255.255.255 169.254.0.7 ::1 :: fe80::7 ff02::1,"
  })
  void the_address_is_one_that_members_can_reach(String announced, String chosen)
      throws IOException {
    announce(POINTER, SERVICE, TEXT);
    for (String address : announced.split(" ", -1)) {
      announce("h.local. " + (address.contains(":") ? "AAAA" : "A") + " 120 " + address);
    }
    assertThat(instancesAt(100))
        .isEqualTo(Stream.ofNullable(chosen).map(ip -> "a " + ip + ":631").toList());
  }

  @ParameterizedTest
  @CsvSource({"_spare, _spare", "Smith\\032Inc\\., Smith Inc."})
  void names_are_kept_and_can_be_queried(String escaped, String label) throws IOException {
    String name = escaped + "._ipp._tcp.local.";
    announce(BROWSE + " 4500 " + name, name + " SRV 120 0 0 631 h.local.", ADDRESS);
    assertThat(instancesAt(100)).containsExactly(label + " 10.9.0.7:631");
    assertThat(questions()).containsExactly(name + " TXT");
  }

  @Test
  void names_are_the_same_only_if_they_differ_in_the_case_of_ascii_letters() throws IOException {
    List<String> labels = List.of("Room 😀", "Room 😐", "𠮷田", "Büro", "BÜRO", "büro");
    for (String label : labels) {
      Name name = Labels.prepend(label, Name.fromString("_ipp._tcp.local."));
      announce(BROWSE + " 4500 " + name, name + " SRV 120 0 0 631 h.local.", ADDRESS);
    }

    assertThat(scanAt(100).instances())
        .map(DiscoveredInstance::label)
        .map(Names::lowerCase)
        .containsExactly("room 😀", "room 😐", "𠮷田", "büro", "bÜro");
    assertThat(questions()).hasSize(5);
  }

  @Test
  void a_known_answer_has_its_remaining_ttl() throws IOException {
    announce(POINTER, SERVICE, TEXT, ADDRESS);
    scanAt(60_000);

    assertThat(sent.get(0).getSection(Section.ANSWER)).map(Record::getTTL).containsExactly(4_440L);
  }

  @Test
  @Promise("D2")
  void only_responses_from_the_link_count_and_unicast_only_after_a_query() throws IOException {
    Message response = response(POINTER, SERVICE, TEXT, ADDRESS);
    PacketSource direct = new PacketSource(DEVICE.address(), DEVICE.local(), true);
    receive(new PacketSource(DEVICE.address(), null, true), response);
    receive(source("10.9.0.7", 40_000), response);
    receive(DEVICE, with(query(BROWSE), Section.ANSWER, POINTER, SERVICE, TEXT, ADDRESS));
    now = 2_001;
    receive(direct, response);
    assertThat(instancesAt(2_001)).isEmpty();
    receive(direct, response);
    assertThat(instancesAt(2_100)).hasSize(1);
  }

  private void announceMany(int from, int to) throws IOException {
    for (int first = from; first < to; first += 50) {
      Message response = response(ADDRESS);
      for (int i = first; i < Math.min(to, first + 50); i++) {
        String name = "printer-" + i + "._ipp._tcp.local.";
        with(response, Section.ANSWER, BROWSE + " 4500 " + name, name + " SRV 120 0 0 1 h.local.");
      }
      receive(DEVICE, response);
    }
  }

  @Test
  void at_the_limit_known_instances_stay_and_known_answers_span_packets() throws IOException {
    announceMany(0, Browser.MAX_INSTANCES);
    scanAt(0);
    announceMany(Browser.MAX_INSTANCES, Browser.MAX_INSTANCES + 1);
    Browser.Scan scan = scanAt(3_000);
    assertThat(scan.complete()).isFalse();
    assertThat(scan.beyondLimit()).map(DiscoveredInstance::label).containsExactly("printer-1000");
    assertThat(knownAnswers()).hasSize(Browser.MAX_INSTANCES);
    assertThat(sent.subList(sent.size() - 2, sent.size()))
        .map(query -> query.getHeader().getFlag(Flags.TC))
        .containsExactly(true, false);
  }

  @Test
  void a_flood_is_counted_and_neither_evicts_an_instance_nor_blocks_later_ones()
      throws IOException {
    announce(POINTER, SERVICE, TEXT, ADDRESS);
    for (int i = 0; i < BrowserCache.MAX_RECORDS; i += 200) {
      Message flood = response();
      for (int j = i; j < i + 200; j++) {
        with(flood, Section.ANSWER, j + "._ipp._tcp.local. TXT 4500 x");
      }
      receive(DEVICE, flood);
    }
    assertThat(browser.overflows()).isEqualTo(4);
    assertThat(instancesAt(0)).hasSize(1);
    announceMany(0, 1);
    assertThat(instancesAt(0)).hasSize(2);
  }

  @Test
  void large_txt_records_fill_the_cache_before_the_limit_on_records() throws IOException {
    announce(POINTER, SERVICE, TEXT, ADDRESS);
    Record large = VirtualLink.record("large.local. TXT 4500" + (" " + "x".repeat(255)).repeat(32));
    for (int i = 0; i < BrowserCache.MAX_RECORDS / 4; i++) {
      Message message = response();
      message.addRecord(large.withName(Name.fromString(i + "._ipp._tcp.local.")), Section.ANSWER);
      receive(DEVICE, message);
    }

    assertThat(browser.overflows()).isPositive();
    assertThat(instancesAt(0)).hasSize(1);
    announceMany(0, 1);
    assertThat(instancesAt(0)).hasSize(2);
  }

  @Test
  void an_instance_without_a_port_is_imported() throws IOException {
    announce(POINTER, SERVICE.replace("631", "0"), TEXT, ADDRESS);
    assertThat(instancesAt(100)).containsExactly("a 10.9.0.7:0");
  }
}
