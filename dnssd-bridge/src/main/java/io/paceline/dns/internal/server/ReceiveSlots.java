package io.paceline.dns.internal.server;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * Controls how many datagrams Netty requests per {@code recvmmsg} call. A full batch is requested
 * only when there is a backlog. Otherwise a few slots are used, because Netty prepares every slot
 * through JNI on every call, and an unsaturated server usually receives just one datagram at a
 * time.
 */
final class ReceiveSlots extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int FEW_BYTES = 4 * UdpHandler.QUERY_BYTES_MAX;
  private static final int BATCH_BYTES = UdpHandler.BATCH * UdpHandler.QUERY_BYTES_MAX;

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public int guess() { // Netty counts each datagram as a full slot.
        return lastBytesRead() < FEW_BYTES ? FEW_BYTES : BATCH_BYTES;
      }
    };
  }
}
