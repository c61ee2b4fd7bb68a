package io.paceline.gossip.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.testing.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StreamLimitsTest {
  private final InetAddress nonMember = ip(10, 0, 0, 1);
  private final InetAddress member = ip(10, 0, 0, 2);
  private final StreamLimits limits =
      new StreamLimits(member::equals, new HeapBudget().open(HeapShare.GOSSIP_STREAMS, 1_000));

  private static InetAddress ip(int... bytes) {
    byte[] address = new byte[bytes.length];
    IntStream.range(0, bytes.length).forEach(i -> address[i] = (byte) bytes[i]);
    try {
      return InetAddress.getByAddress(address);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private long opened(InetAddress address, int attempts) {
    return IntStream.range(0, attempts).filter(i -> limits.open(address)).count();
  }

  @Test
  @Promise("L5")
  void a_non_member_gets_eight_streams_and_leaves_the_rest_to_others() {
    assertThat(opened(nonMember, 20)).isEqualTo(8);
    assertThat(limits.open(ip(10, 0, 0, 3))).isTrue();

    limits.close(nonMember);

    assertThat(opened(nonMember, 20)).isEqualTo(1);
  }

  @Test
  void a_member_is_bounded_by_the_total_only() {
    assertThat(opened(member, 200)).isEqualTo(128);
    assertThat(limits.open(nonMember)).isFalse();
  }

  @Test
  @Promise("L5")
  void non_members_from_many_addresses_leave_room_for_members() {
    long nonMembers = IntStream.range(0, 200).filter(i -> limits.open(ip(10, 0, 1, i))).count();
    assertThat(nonMembers).isEqualTo(96);
    assertThat(opened(member, 200)).isEqualTo(32);
  }

  @Test
  void a_non_member_that_became_a_member_is_no_longer_bounded_by_its_address() {
    InetAddress[] joined = new InetAddress[1];
    StreamLimits growing =
        new StreamLimits(
            ip -> ip.equals(joined[0]), new HeapBudget().open(HeapShare.GOSSIP_STREAMS, 1_000));
    IntStream.range(0, 8).forEach(i -> growing.open(nonMember));
    assertThat(growing.open(nonMember)).isFalse();

    joined[0] = nonMember;

    assertThat(growing.open(nonMember)).isTrue();
  }

  @Test
  @Promise("L8")
  void a_host_gets_as_much_memory_as_it_leaves_to_others() {
    PeerAddress greedy = new PeerAddress(nonMember, 1);
    assertThat(limits.takeBytes(greedy, 500)).isTrue();
    assertThat(limits.takeBytes(new PeerAddress(nonMember, 2), 1)).isFalse();
    assertThat(limits.bytesLeft(new PeerAddress(member, 1))).isEqualTo(250);

    limits.returnBytes(greedy, 1);

    assertThat(limits.takeBytes(greedy, 1)).isTrue();
  }
}
