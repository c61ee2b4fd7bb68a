package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.paceline.dns.internal.query.DnsQueryFuzz;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.dns.internal.resolve.DnsResponseFuzz;
import io.paceline.dns.internal.wire.DnsCodec;
import io.paceline.testing.FuzzRules;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests messages that are crafted to make dnsjava throw, spin or fill the heap. */
class HostileMessageTest {
  private static final String LONGEST_NAME = "a.".repeat(127);
  private static final int POINTER = 0xc000;
  private static final int QUESTION_AT = 12;

  private final ByteBuffer message = ByteBuffer.allocate(65_535);

  @TestFactory
  Stream<DynamicNode> every_input_of_the_fuzzer_is_handled() throws IOException {
    return Stream.of(
        FuzzRules.replay("DnsQueryFuzz", DnsQueryFuzz::fuzzerTestOneInput),
        FuzzRules.replay("DnsResponseFuzz", DnsResponseFuzz::fuzzerTestOneInput));
  }

  @ParameterizedTest
  @ValueSource(strings = {"c00c", "0161c00c", "c00ec00c", "ffff"})
  void compression_loop_or_forward_pointer_is_rejected(String name) {
    message.put(new RawQuery().question(HexFormat.of().parseHex(name), Type.A, DClass.IN).build());
    assertRejected();
  }

  @Test
  void counts_without_records_are_rejected() {
    message.put(RawQuery.of("example", Type.A).counts(1, 65_535, 65_535, 65_535).build());
    assertRejected();
  }

  @Test
  void deep_chain_of_pointers_is_rejected() throws IOException {
    begin("example", Section.ADDITIONAL, 2);
    record(Type.NULL, 16_000);
    int last = QUESTION_AT;
    for (int i = 0; i < 8_000; i++) {
      pointers(last, 1);
      last = message.position() - 2;
    }
    record(Type.CNAME, 2);
    pointers(last, 1);
    assertRejectedAlthoughValid();
  }

  @Test
  void query_that_repeats_a_name_of_many_labels_is_rejected() throws IOException {
    listOfNames(LONGEST_NAME, 600);
    assertRejectedAlthoughValid();
  }

  @Test
  void list_of_names_that_expands_to_megabytes_is_rejected() throws IOException {
    listOfNames(("a".repeat(62) + ".").repeat(4), 30_000);
    assertRejectedAlthoughValid();
  }

  @Test
  void record_that_is_too_long_to_encode_again_does_not_break_the_relay() throws IOException {
    listOfNames(("a".repeat(62) + ".").repeat(4), 600);
    assertThat(DnsCodec.decode(wire()).getSection(Section.ADDITIONAL)).hasSize(1);
    assertHandled(wire());
  }

  @ParameterizedTest
  @CsvSource({"WKS, 0000000000", "NSEC, 00", "NSEC3, 020000000001ff", "CSYNC, 000000000000"})
  void huge_bitmap_is_rejected(String type, String beforeBitmap) throws IOException {
    byte[] fields = HexFormat.of().parseHex(beforeBitmap);
    begin("example", Section.ADDITIONAL, 1);
    record(Type.value(type), fields.length + 200 * 34).put(fields);
    for (int window = 0; window < 200; window++) {
      message.put((byte) window).put((byte) 32).put(filled(32, 0xff));
    }
    assertRejectedAlthoughValid();
  }

  @Test
  void largest_response_for_a_name_as_deep_as_an_ipv6_reverse_name_is_accepted()
      throws IOException {
    begin("0.".repeat(32) + "ip6.arpa", Section.ANSWER, 4_000);
    for (int i = 0; i < 4_000; i++) {
      record(Type.A, 4).putInt(0xc0a80000 + i); // 192.168 looks like a pointer
    }
    assertThat(DnsCodec.decode(wire()).getSection(Section.ANSWER)).hasSize(4_000);
  }

  @Test
  void surplus_soa_records_are_not_cached() {
    begin("example", Section.AUTHORITY, 1_000);
    for (int i = 0; i < 1_000; i++) {
      record(Type.SOA, 22).put(new byte[22]);
    }
    assertHandled(wire());
  }

  @Test
  void alias_that_points_to_itself_is_not_followed_forever() {
    begin("example", Section.ANSWER, 1);
    record(Type.CNAME, 2);
    pointers(QUESTION_AT, 1);
    assertHandled(wire());
  }

  @Test
  void tc_does_not_excuse_a_missing_record_in_a_query() {
    assertFormerr(RawQuery.of("consul", Type.SOA).flags(0x0200).counts(1, 0, 0, 1).build());
  }

  @Test
  void question_must_not_point_into_the_header() {
    assertFormerr(
        new RawQuery().question(HexFormat.of().parseHex("c004"), Type.A, DClass.IN).build());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 0xc0, 0xff})
  void every_record_type_and_edns_option_may_hold_nonsense(int filler) {
    for (int code = 0; code < 270; code++) {
      for (int length : new int[] {0, 1, 4, 8, 19, 300}) {
        begin("example", Section.ADDITIONAL, 1);
        record(code, length).put(filled(length, filler));
        assertHandled(wire());

        begin("example", Section.ADDITIONAL, 1);
        message.put((byte) 0).putChar((char) Type.OPT).putChar((char) 1_232).putInt(0);
        message.putChar((char) (4 + length)).putChar((char) code).putChar((char) length);
        message.put(filled(length, filler));
        assertHandled(wire());
      }
    }
  }

  /** Starts a message that announces some records in one section. */
  private void begin(String name, int section, int records) {
    message.clear().put(RawQuery.of(name, Type.A).build()).putChar(4 + 2 * section, (char) records);
  }

  /** Appends a record at the question's name, up to its data. */
  private ByteBuffer record(int type, int dataBytes) {
    pointers(QUESTION_AT, 1);
    return message
        .putChar((char) type)
        .putChar((char) DClass.IN)
        .putInt(0)
        .putChar((char) dataBytes);
  }

  private void pointers(int target, int count) {
    for (int i = 0; i < count; i++) {
      message.putChar((char) (POINTER | target));
    }
  }

  /** Builds a message with a HIP record, which ends in any number of names (RFC 8005). */
  private void listOfNames(String name, int count) {
    begin(name, Section.ADDITIONAL, 1);
    record(Type.HIP, 6 + 2 * count).put(HexFormat.of().parseHex("01020001ffff"));
    pointers(QUESTION_AT, count);
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  private byte[] wire() {
    return Arrays.copyOf(message.array(), message.position());
  }

  /** Also asserts that dnsjava alone would have accepted the message. */
  private void assertRejectedAlthoughValid() throws IOException {
    assertThat(new Message(wire()).numBytes()).isEqualTo(message.position());
    assertRejected();
  }

  private void assertRejected() {
    assertThatIOException().isThrownBy(() -> DnsCodec.decode(wire()));
    assertFormerr(wire());
  }

  private static void assertFormerr(byte[] query) {
    var server = new WireExchange(DnsConfig.builder().build(), new FakeSource().serviceCatalog());
    assertThat(server.tcp(query).getRcode()).isEqualTo(Rcode.FORMERR);
    assertHandled(query);
  }

  private static void assertHandled(byte[] wire) {
    DnsQueryFuzz.fuzzerTestOneInput(wire);
    DnsResponseFuzz.fuzzerTestOneInput(wire);
  }
}
