package io.paceline.gossip.internal.transport;

import static io.paceline.gossip.internal.wire.WireLimits.DATAGRAM_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReceiveBufferTest {
  @ParameterizedTest
  @CsvSource({"1, 64", "1400, 47", "65507, 2"})
  void a_batch_allocates_nothing_and_has_room_for_the_largest_datagram(int bytes, int datagrams) {
    var allocator = new UnpooledByteBufAllocator(true);
    ExtendedHandle handle = new ReceiveBuffer().newHandle();
    List<ByteBuf> batch = new ArrayList<>();

    handle.reset(new EmbeddedChannel().config());
    do {
      ByteBuf buffer = handle.allocate(allocator);
      assertThat(buffer.writableBytes()).isEqualTo(DATAGRAM_BYTES);
      batch.add(buffer.writeZero(bytes - 1).writeByte(batch.size()));
      handle.lastBytesRead(bytes);
      handle.incMessagesRead(1);
    } while (handle.continueReading(() -> true));

    assertThat(batch).hasSize(datagrams);
    assertThat(batch).allMatch(buffer -> buffer.getByte(bytes - 1) == batch.indexOf(buffer));
    assertThat(allocator.metric().usedDirectMemory()).isZero();
  }
}
