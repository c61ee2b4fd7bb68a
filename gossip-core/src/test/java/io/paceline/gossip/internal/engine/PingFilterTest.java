package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.testing.Promise;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PingFilterTest {
  private final EngineNet net = new EngineNet();
  private final EngineNet.Node a = net.start("a");
  private final PeerAddress b = net.start("b").address;

  @Test
  @Promise("L3")
  void sixteen_pings_of_a_packet_are_acked_and_its_other_messages_are_handled() {
    Message[] parts = new Message[21];
    Arrays.setAll(parts, i -> new Ping(i, "", "", null));
    parts[19] = new IndirectPing(19, b, "b", false, "", null);
    parts[20] = new Suspect(1, "a", "b");

    a.receive(b, parts);

    assertThat(a.packetsSent).isEqualTo(16);
    assertThat(a.faults).hasSize(4).containsOnly("ping dropped: too many in one packet");
    assertThat(a.engine.localMember().incarnation()).isEqualTo(2);
  }

  @Test
  void a_ping_from_another_address_than_it_names_is_acked_and_is_no_fault() {
    a.receive(net.start("c").address, new Ping(1, "a", "b", b));

    assertThat(a.packetsSent).isEqualTo(1);
    assertThat(a.faults).isEmpty();
  }
}
