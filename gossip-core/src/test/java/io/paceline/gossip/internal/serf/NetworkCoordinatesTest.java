package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Vector;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.testing.Allocation;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NetworkCoordinatesTest {
  private static final long RTT = Duration.ofMillis(40).toNanos();

  private final TestSerf a = new TestSerf().knows("b", "c");

  private void acked(String peer, Bytes payload) {
    a.serf.onPingAcked(a.swim.get(peer), RTT, payload);
  }

  @Test
  void an_ack_carries_the_current_coordinate() throws WireFormatException {
    Bytes before = a.serf.ackPayload();
    assertThat(before.size()).isEqualTo(130);
    assertThat(SerfCodec.decodeCoordinate(before)).isEqualTo(Vivaldi.ORIGIN);
    acked("b", SerfCodec.encodeCoordinate(Vivaldi.ORIGIN));
    assertThat(SerfCodec.decodeCoordinate(a.serf.ackPayload()))
        .isEqualTo(a.serf.coordinates().get("a"))
        .isNotEqualTo(Vivaldi.ORIGIN);
  }

  @Test
  void the_round_trip_between_any_two_members_that_answered_can_be_estimated() {
    for (int i = 0; i < 200; i++) {
      acked("b", SerfCodec.encodeCoordinate(Vivaldi.ORIGIN));
    }
    assertThat(Vivaldi.rtt(a.serf.coordinates(), "a", "b").orElseThrow().toMillis())
        .isBetween(35L, 45L);
    Coordinate far = new Coordinate(Vector.of(0.3, 0.4, 0, 0, 0, 0, 0, 0), 1, 0, 0.001);
    acked("c", SerfCodec.encodeCoordinate(far));
    assertThat(Vivaldi.rtt(a.serf.coordinates(), "b", "c").orElseThrow().toMillis()).isEqualTo(501);
    assertThat(Vivaldi.rtt(a.serf.coordinates(), "b", "c"))
        .isEqualTo(Vivaldi.rtt(a.serf.coordinates(), "c", "b"));
    assertThat(Vivaldi.rtt(a.serf.coordinates(), "a", "x")).isEmpty();
  }

  @Test
  void an_ack_without_a_coordinate_is_no_fault() {
    acked("b", Bytes.EMPTY);
    assertThat(a.serf.coordinates()).doesNotContainKey("b");
    assertThat(a.serf.drops().count(SerfDrop.MALFORMED)).isZero();
  }

  @Test
  void a_coordinate_that_cannot_be_read_is_counted() {
    acked("b", Bytes.wrap(new byte[] {2, (byte) 0x80}));
    acked("b", Bytes.wrap(new byte[] {1, (byte) 0x84}));
    assertThat(a.serf.drops().count(SerfDrop.MALFORMED)).isEqualTo(2);
    assertThat(a.serf.coordinates()).containsEntry("a", Vivaldi.ORIGIN);
  }

  @Test
  void reaping_a_member_removes_its_coordinate() {
    acked("b", SerfCodec.encodeCoordinate(Vivaldi.ORIGIN));
    a.swim.down(a.nowNanos, "b", SwimState.DEAD);
    assertThat(a.serf.coordinates()).containsKey("b");
    a.serf.forceLeave(a.nowNanos, "b", true);
    assertThat(a.serf.coordinates()).doesNotContainKey("b");
  }

  @Test
  void a_new_coordinate_is_published_without_copying_the_others() throws Exception {
    Bytes origin = SerfCodec.encodeCoordinate(Vivaldi.ORIGIN);
    for (int i = 0; i < 2_000; i++) {
      a.up("m" + i);
      acked("m" + i, origin);
    }
    Iterator<String> joiners = List.of("b", "c", "d", "e", "f").iterator();
    a.knows("d", "e", "f");
    Set<String> before = a.serf.membersWithCoordinate();
    Set<String> after =
        Allocation.within(
            16_000,
            () -> {
              acked(joiners.next(), origin);
              return a.serf.membersWithCoordinate();
            });
    assertThat(after).contains("a", "b", "m7");
    assertThat(before).doesNotContain("b");
  }
}
