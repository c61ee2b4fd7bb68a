package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReceiveSlotsTest {
  @Test
  void whole_batch_is_requested_only_while_queries_queue_up() {
    var handle = new ReceiveSlots().newHandle();
    int[][] receivedAndNext = {{0, 4}, {3, 4}, {4, 32}, {32, 32}, {1, 4}};
    for (int[] step : receivedAndNext) {
      handle.lastBytesRead(step[0] * UdpHandler.QUERY_BYTES_MAX);
      assertThat(handle.guess()).isEqualTo(step[1] * UdpHandler.QUERY_BYTES_MAX);
    }
  }
}
