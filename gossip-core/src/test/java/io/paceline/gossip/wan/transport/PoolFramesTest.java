package io.paceline.gossip.wan.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wire.PacketCodec;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PoolFramesTest {
  private static final Bytes MESSAGE = Bytes.utf8("update");

  private final PacketCodec codec = new PacketCodec(WireOptions.plain());

  @Test
  void rejects_a_replay_a_gap_and_a_frame_of_another_stream() throws WireFormatException {
    PoolFrames sender = new PoolFrames(codec);
    PoolFrames other = new PoolFrames(codec);
    PoolFrames receiver = new PoolFrames(codec);
    byte[] first = sender.seal(MESSAGE);
    byte[] second = sender.seal(MESSAGE);
    byte[] third = sender.seal(MESSAGE);

    assertThat(receiver.unseal(first)).isEqualTo(MESSAGE);
    for (byte[] frame : List.of(first, third, other.seal(MESSAGE), other.seal(MESSAGE))) {
      assertThatThrownBy(() -> receiver.unseal(frame)).hasMessageContaining("out of sequence");
    }
    assertThat(receiver.unseal(second)).isEqualTo(MESSAGE);
  }
}
