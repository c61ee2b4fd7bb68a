package io.paceline.gossip.internal.wire;

import static io.paceline.gossip.internal.wire.Packets.PING;
import static io.paceline.gossip.internal.wire.Packets.PLAIN;
import static io.paceline.gossip.internal.wire.Packets.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.ErrorMessage;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import io.paceline.testing.Promise;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PacketCodecTest {
  private static final Bytes KEY = Bytes.wrap(new byte[16]);
  private static final Bytes OTHER_KEY = Bytes.wrap(new byte[32]);

  private final Packets packets = new Packets();

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void stream_only_messages_cannot_be_encoded_in_a_packet() {
    PacketCodec codec = new PacketCodec(PLAIN);
    for (Message message :
        List.of(new ErrorMessage("x"), new PushPull(false, List.of(), Bytes.EMPTY))) {
      assertThatThrownBy(() -> codec.encode(List.of(message), false))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> MessageCodec.encodedBytes(message))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  // --- checksum

  @Test
  void a_checksum_guards_all_that_follows_it() throws Exception {
    byte[] packet = new PacketCodec(PLAIN).encode(List.of(PING), true);
    assertThat(packets.decode(PLAIN, packet)).containsExactly(PING);
    for (int i = 1; i < packet.length; i++) {
      byte[] damaged = packet.clone();
      damaged[i] ^= 1;
      packets.assertRefused(Reason.BAD_CHECKSUM, PLAIN, damaged);
    }
    packets.assertRefused(Reason.TRUNCATED, "0c000000");
    packets.assertRefused(Reason.EMPTY, "0c00000000");
  }

  // --- label

  @Test
  @Promise("G6")
  void another_label_or_none_is_rejected() throws Exception {
    WireOptions prod = PLAIN.withLabel("prod");
    byte[] packet = encode(prod, PING);
    assertThat(hex(packet)).startsWith("f40470726f64");
    assertThat(packets.decode(prod, packet)).containsExactly(PING);
    packets.assertRefused(Reason.BAD_LABEL, PLAIN, packet);
    packets.assertRefused(Reason.BAD_LABEL, PLAIN.withLabel("dev"), packet);
    packets.assertRefused(Reason.BAD_LABEL, PLAIN.withLabel("prof"), packet);
    packets.assertRefused(Reason.BAD_LABEL, prod, encode(PLAIN, PING));
    packets.assertRefused(Reason.TRUNCATED, prod, Arrays.copyOf(packet, 4));
    packets.assertRefused(Reason.TRUNCATED, prod, Arrays.copyOf(packet, 1));
    packets.assertRefused(Reason.BAD_LABEL, prod, new byte[] {(byte) 0xf4, 0, 0});
    packets.assertRefused(Reason.EMPTY, prod, Arrays.copyOf(packet, 6));
  }

  @Test
  void a_second_label_is_an_unknown_message() {
    byte[] inner = encode(PLAIN.withLabel("prod"), PING);
    byte[] twice = new byte[6 + inner.length];
    System.arraycopy(inner, 0, twice, 0, 6);
    System.arraycopy(inner, 0, twice, 6, inner.length);
    packets.assertRefused(Reason.UNKNOWN_TYPE, PLAIN.withLabel("prod"), twice);
  }

  @Test
  void a_label_has_255_bytes_at_most() throws Exception {
    WireOptions longest = PLAIN.withLabel("x".repeat(255));
    assertThat(packets.decode(longest, encode(longest, PING))).containsExactly(PING);
    assertThatThrownBy(() -> PLAIN.withLabel("x".repeat(256)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("256 bytes");
  }

  // --- encryption

  @Test
  @Promise("G2")
  void a_keyring_decrypts_with_any_of_its_keys() throws Exception {
    WireOptions old = PLAIN.withKeyring(Keyring.of(List.of(KEY)));
    Keyring rotating = Keyring.of(List.of(KEY));
    WireOptions rotated = PLAIN.withKeyring(rotating);
    rotating.add(OTHER_KEY);
    rotating.use(OTHER_KEY);
    assertThat(packets.decode(rotated, encode(old, PING))).containsExactly(PING);
    packets.assertRefused(Reason.UNDECRYPTABLE, old, encode(rotated, PING));
    rotating.remove(KEY);
    packets.assertRefused(Reason.UNDECRYPTABLE, rotated, encode(old, PING));
  }

  @Test
  void a_codec_sees_the_change_of_its_ring_at_the_next_packet() throws Exception {
    Keyring ring = Keyring.of(List.of(KEY));
    PacketCodec codec = new PacketCodec(PLAIN.withKeyring(ring));
    ring.add(OTHER_KEY);
    ring.use(OTHER_KEY);
    WireOptions other = PLAIN.withKeyring(Keyring.of(List.of(OTHER_KEY)));
    assertThat(packets.decode(other, codec.encode(List.of(PING), false))).containsExactly(PING);
  }

  @Test
  @Promise("G5")
  void plain_bytes_are_rejected_unless_incoming_packets_are_not_verified() throws Exception {
    WireOptions strict = PLAIN.withKeyring(Keyring.of(List.of(KEY)));
    packets.assertRefused(Reason.UNDECRYPTABLE, strict, encode(PLAIN, PING));
    WireOptions lenient = strict.withVerify(false, true);
    assertThat(packets.decode(lenient, encode(PLAIN, PING))).containsExactly(PING);
    assertThat(packets.decode(lenient, encode(strict, PING))).containsExactly(PING);
  }

  @Test
  @Promise("G5")
  void plain_bytes_are_sent_while_outgoing_packets_are_not_verified() throws Exception {
    WireOptions first = PLAIN.withKeyring(Keyring.of(List.of(KEY))).withVerify(false, false);
    assertThat(encode(first, PING)).isEqualTo(encode(PLAIN, PING));
    assertThat(new PacketCodec(first).overheadBytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"'', false, 0", "prod, false, 6", "'', true, 29", "prod, true, 35"})
  void the_overhead_is_what_label_and_encryption_add(String label, boolean sealed, int overhead) {
    WireOptions options = PLAIN.withLabel(label);
    if (sealed) {
      options = options.withKeyring(Keyring.of(List.of(KEY)));
    }
    assertThat(new PacketCodec(options).overheadBytes()).isEqualTo(overhead);
    assertThat(encode(options, PING)).hasSize(overhead + MessageCodec.encodedBytes(PING));
  }

  @Test
  void compression_is_used_only_where_it_helps() throws Exception {
    WireOptions compressing = WireOptions.plain();
    assertThat(encode(compressing, PING)).isEqualTo(encode(PLAIN, PING));
    Message repetitive = new UserMessage(Bytes.wrap(new byte[500]));
    byte[] packet = encode(compressing, repetitive);
    assertThat(packet).hasSizeLessThan(100);
    assertThat(packets.decode(PLAIN, packet)).containsExactly(repetitive);
    byte[] guarded = new PacketCodec(compressing).encode(List.of(repetitive), true);
    assertThat(guarded[0]).isEqualTo((byte) Crc.TYPE);
    assertThat(packets.decode(PLAIN, guarded)).containsExactly(repetitive);
  }

  // --- fields

  @Test
  void an_empty_packet_is_rejected() {
    packets.assertRefused(Reason.EMPTY, "");
  }

  @Test
  void fields_come_in_any_order_and_trailing_bytes_are_ignored() throws Exception {
    assertThat(
            packets.decode(
                "0083" + "a55365714e6f07" + "a3466f6f9201c0" + "a44e6f6465a161" + "ffff"))
        .containsExactly(new Ping(7, "a", "", null));
    assertThat(packets.decode("0080")).containsExactly(new Ping(0, "", "", null));
    assertThat(packets.decode("0281a57365714e6f07")).containsExactly(new Ack(0, Bytes.EMPTY));
  }

  private static String alive(String address, String name, String meta, String versions) {
    return "0486a441646472"
        + address
        + "ab496e6361726e6174696f6e01a44d657461"
        + meta
        + "a44e6f6465"
        + name
        + "a4506f7274cd461aa356736e"
        + versions;
  }

  @ParameterizedTest
  @ValueSource(strings = {"a40a000001", "b000000000000000000000ffff0a000001"})
  void an_address_is_passed_on_in_the_form_that_its_member_chose(String address) throws Exception {
    String packet = alive(address, "a16e", "a0", "a6010502020505");

    assertThat(hex(encode(PLAIN, packets.decode(packet).get(0)))).isEqualTo(packet);
  }

  @Test
  @Promise("L4")
  void a_mapped_ipv4_address_is_the_ipv4_address() throws Exception {
    String mapped = "b000000000000000000000ffff0a000001";
    Alive expected =
        new Alive(
            1,
            "n",
            new PeerAddress(InetAddress.getByAddress(new byte[] {10, 0, 0, 1}), 17_946),
            Bytes.EMPTY,
            Versions.SERF);
    assertThat(packets.decode(alive(mapped, "a16e", "c0", "a6010502020505")))
        .containsExactly(expected);
    assertThat(packets.decode(alive("a40a000001", "a16e", "c0", "a6010502020505")))
        .containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "c0, a16e, c0, a6010502020505",
    "a30a0000, a16e, c0, a6010502020505",
    "a50a00000100, a16e, c0, a6010502020505",
    "a40a000001, c0, c0, a6010502020505",
    "a40a000001, a10a, c0, a6010502020505",
    "a40a000001, a16e, c0, a10a",
    "a40a000001, a16e, c0, a50105020205",
    "a40a000001, a16e, c0, a701050202050505"
  })
  @Promise("L4")
  void an_alive_with_a_bad_address_name_or_version_vector_is_rejected(
      String address, String name, String meta, String versions) {
    packets.assertRefused(Reason.INVALID_VALUE, alive(address, name, meta, versions));
  }

  @Test
  @Promise("L4")
  void a_meta_has_512_bytes_at_most() throws Exception {
    String longest = "da0200" + "00".repeat(512);
    assertThat(packets.decode(alive("a40a000001", "a16e", longest, "a6010502020505"))).hasSize(1);
    String tooLong = "da0201" + "00".repeat(513);
    packets.assertRefused(
        Reason.INVALID_VALUE, alive("a40a000001", "a16e", tooLong, "a6010502020505"));
  }
}
