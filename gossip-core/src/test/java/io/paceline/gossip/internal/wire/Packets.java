package io.paceline.gossip.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Encodes and decodes packets, and records the problems that the codec reports. */
final class Packets {
  static final Message PING = new Ping(1, "a", "", null);
  static final WireOptions PLAIN = WireOptions.plain().withCompress(false);

  final List<WireFormatException> problems = new ArrayList<>();

  List<Message> decode(WireOptions options, byte[] packet) throws WireFormatException {
    return new PacketCodec(options).decode(packet, problems::add);
  }

  List<Message> decode(String hex) throws WireFormatException {
    return decode(PLAIN, HexFormat.of().parseHex(hex));
  }

  List<Reason> reasons() {
    return problems.stream().map(WireFormatException::reason).toList();
  }

  void assertRefused(Reason reason, WireOptions options, byte[] packet) {
    assertThatThrownBy(() -> decode(options, packet))
        .isInstanceOfSatisfying(
            WireFormatException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    assertThat(problems).isEmpty();
  }

  void assertRefused(Reason reason, String hex) {
    assertRefused(reason, PLAIN, HexFormat.of().parseHex(hex));
  }

  static byte[] encode(WireOptions options, Message... parts) {
    return new PacketCodec(options).encode(List.of(parts), false);
  }
}
