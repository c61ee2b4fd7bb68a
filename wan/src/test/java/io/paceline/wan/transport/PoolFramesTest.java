package io.paceline.wan.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Message.UserMessage;
import io.paceline.gossip.wire.PacketCodec;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireOptions;
import io.paceline.testing.Promise;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PoolFramesTest {
  private static final Bytes MESSAGE = Bytes.utf8("update");

  private final PacketCodec codec = new PacketCodec(WireOptions.plain());

  private final PoolFrames sender = new PoolFrames(codec);
  private final PoolFrames receiver = new PoolFrames(codec);

  @BeforeEach
  void exchangeChallenges() throws WireFormatException {
    receiver.onChallenge(sender.challenge());
    sender.onChallenge(receiver.challenge());
  }

  @Test
  @Promise("W3")
  void rejects_a_replay_and_a_gap() throws WireFormatException {
    byte[] first = sender.seal(MESSAGE);
    byte[] second = sender.seal(MESSAGE);
    byte[] third = sender.seal(MESSAGE);

    assertThat(receiver.unseal(first)).isEqualTo(MESSAGE);
    for (byte[] frame : List.of(first, third)) {
      assertThatThrownBy(() -> receiver.unseal(frame)).hasMessageContaining("out of sequence");
    }
    assertThat(receiver.unseal(second)).isEqualTo(MESSAGE);
  }

  @Test
  @Promise("W3")
  void a_recorded_stream_does_not_authenticate_another_connection() throws WireFormatException {
    PoolFrames later = new PoolFrames(codec);
    later.onChallenge(sender.challenge());

    assertThatThrownBy(() -> later.unseal(sender.seal(MESSAGE)))
        .hasMessageContaining("does not answer the challenge");
  }

  @Test
  @Promise({"G11", "W3"})
  void a_recorded_datagram_is_neither_a_challenge_nor_its_response() {
    byte[] datagram = codec.encode(List.of(new UserMessage(Bytes.wrap(new byte[40]))), false);

    assertThatThrownBy(() -> new PoolFrames(codec).onChallenge(datagram))
        .hasMessageContaining("must be a challenge");
    assertThatThrownBy(() -> receiver.unseal(datagram))
        .hasMessageContaining("does not answer the challenge");
  }

  @Test
  @Promise("W3")
  void frames_cannot_be_reflected_to_their_sender() {
    PoolFrames dialler = new PoolFrames(codec);

    assertThatThrownBy(() -> dialler.onChallenge(dialler.challenge()))
        .hasMessageContaining("must be a challenge");
    assertThatThrownBy(() -> sender.unseal(sender.seal(MESSAGE)))
        .hasMessageContaining("does not answer the challenge");
  }
}
