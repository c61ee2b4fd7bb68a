package io.paceline.dns.server;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * Decides how many datagrams Netty asks for in one {@code recvmmsg}: normally a few, but a full
 * batch when there is a backlog. Netty prepares each slot through JNI before each call, and a
 * server below saturation mostly receives one datagram.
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
