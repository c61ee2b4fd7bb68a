package io.paceline.gossip.internal.wire;

import static io.paceline.gossip.internal.wire.Packets.PING;
import static io.paceline.gossip.internal.wire.Packets.PLAIN;
import static io.paceline.gossip.internal.wire.Packets.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import io.paceline.testing.Promise;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests compound messages and the limits on nested and compressed parts. */
class CompoundPacketTest {

  private final Packets packets = new Packets();

  // --- compounds

  private static byte[] compound(byte[]... parts) {
    MsgpackWriter out = new MsgpackWriter().rawByte(7).rawByte(parts.length);
    for (byte[] part : parts) {
      out.bigEndian(part.length, 2);
    }
    for (byte[] part : parts) {
      out.rawBytes(part, 0, part.length);
    }
    return out.toByteArray();
  }

  private static byte[] compress(byte[] plain) {
    MsgpackWriter out = new MsgpackWriter();
    new Compression().compress(plain, 0, plain.length, out);
    return out.toByteArray();
  }

  private static byte[] nack(int seqNo) {
    return encode(PLAIN, new Nack(seqNo));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 127, 128, 129, 200, 254, 255})
  void a_compound_of_up_to_255_parts_keeps_them_all_in_order(int count) throws Exception {
    List<Message> parts =
        IntStream.range(0, count).<Message>mapToObj(i -> new Nack(1_000L + i)).toList();
    byte[] packet = new PacketCodec(PLAIN).encode(parts, false);
    assertThat(packet[1] & 0xff).isEqualTo(count);
    assertThat(packets.decode(PLAIN, packet)).isEqualTo(parts);
    assertThat(packets.problems).isEmpty();
  }

  @Test
  void a_compound_that_cannot_be_written_is_rejected_with_its_rule() {
    PacketCodec codec = new PacketCodec(PLAIN);
    assertThatThrownBy(() -> codec.encode(Collections.nCopies(256, PING), false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("256 parts")
        .hasMessageContaining("255");
    Message large = new UserMessage(Bytes.wrap(new byte[65_535]));
    assertThatThrownBy(() -> codec.encode(List.of(PING, large), false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65536 bytes");
    assertThatThrownBy(() -> codec.encode(List.of(), false))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void a_truncated_compound_keeps_its_complete_parts() throws Exception {
    byte[] packet = compound(nack(1), nack(2), nack(3));
    assertThat(packets.decode(PLAIN, Arrays.copyOf(packet, packet.length - 1)))
        .containsExactly(new Nack(1), new Nack(2));
    assertThat(packets.reasons()).containsExactly(Reason.TRUNCATED);
  }

  @Test
  void a_compound_with_a_truncated_table_of_lengths_is_rejected() {
    packets.assertRefused(Reason.TRUNCATED, "0703000a00");
    packets.assertRefused(Reason.TRUNCATED, "07");
  }

  @Test
  void an_empty_compound_decodes_to_no_messages() throws Exception {
    assertThat(packets.decode("0700")).isEmpty();
    assertThat(packets.problems).isEmpty();
  }

  @Test
  void an_empty_part_does_not_affect_the_others() throws Exception {
    assertThat(packets.decode("07010000")).isEmpty();
    assertThat(packets.decode(PLAIN, compound(new byte[0], nack(1), new byte[0])))
        .containsExactly(new Nack(1));
    assertThat(packets.reasons()).containsExactly(Reason.EMPTY, Reason.EMPTY, Reason.EMPTY);
  }

  @Test
  void a_malformed_part_does_not_affect_the_others() throws Exception {
    byte[] unknown = {42, 0};
    byte[] malformed = {0, (byte) 0xc1};
    byte[] cut = Arrays.copyOf(nack(9), 4);
    byte[] streamOnly = {6, (byte) 0x80};
    byte[] checksum = {12, 0, 0, 0, 0};
    assertThat(
            packets.decode(
                PLAIN, compound(nack(1), unknown, malformed, cut, streamOnly, checksum, nack(2))))
        .containsExactly(new Nack(1), new Nack(2));
    assertThat(packets.reasons())
        .containsExactly(
            Reason.UNKNOWN_TYPE,
            Reason.MALFORMED,
            Reason.TRUNCATED,
            Reason.UNKNOWN_TYPE,
            Reason.UNKNOWN_TYPE);
  }

  // --- nesting and size limits

  @Test
  @Promise("L4")
  void wrappers_nest_four_deep_and_no_deeper() throws Exception {
    byte[] four = compound(compress(compound(compress(nack(1)))));
    assertThat(packets.decode(PLAIN, four)).containsExactly(new Nack(1));
    assertThat(packets.decode(PLAIN, compress(four))).isEmpty();
    assertThat(packets.reasons()).containsExactly(Reason.TOO_DEEP);
  }

  @Test
  void a_part_that_is_nested_too_deeply_does_not_affect_the_others() throws Exception {
    byte[] deep = compress(compress(compress(compress(nack(1)))));
    assertThat(packets.decode(PLAIN, compound(nack(1), deep, nack(2))))
        .containsExactly(new Nack(1), new Nack(2));
    assertThat(packets.reasons()).containsExactly(Reason.TOO_DEEP);
  }

  @Test
  @Promise("L4")
  void a_packet_decompresses_to_64_KiB_in_all_and_no_more() throws Exception {
    byte[] largest = new byte[WireLimits.DATAGRAM_DECOMPRESSED_BYTES];
    largest[0] = 8;
    assertThat(packets.decode(PLAIN, compress(largest))).hasSize(1);
    packets.assertRefused(
        Reason.TOO_LARGE, PLAIN, compress(Arrays.copyOf(largest, largest.length + 1)));

    byte[] half = compress(Arrays.copyOf(largest, largest.length / 2));
    assertThat(packets.decode(PLAIN, compound(half, half, half))).hasSize(2);
    assertThat(packets.reasons()).containsExactly(Reason.TOO_LARGE);
  }

  @Test
  @Promise("L4")
  void a_packet_has_1024_parts_in_all_and_the_others_are_reported_once() throws Exception {
    byte[] full = compound(Collections.nCopies(255, nack(1)).toArray(byte[][]::new));
    assertThat(packets.decode(PLAIN, compound(full, full, full, full, full, nack(2))))
        // The four nested compound messages also count toward the limit.
        .hasSize(WireLimits.DATAGRAM_PARTS - 4);
    assertThat(packets.reasons()).containsExactly(Reason.TOO_LARGE);
  }

  @Test
  void an_envelope_that_is_empty_or_of_another_algorithm_is_rejected() {
    packets.assertRefused(Reason.EMPTY, PLAIN, compress(new byte[0]));
    packets.assertRefused(Reason.TRUNCATED, "0980");
    packets.assertRefused(Reason.BAD_COMPRESSION, "0982a4416c676f01a3427566a3000302");
  }
}
