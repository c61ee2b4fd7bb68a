package io.paceline.gossip.transport;

import io.netty.channel.unix.Errors;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;

/** Distinguishes an unreachable peer from a local fault. */
final class SendFailure {
  // Linux errno values: epoll is Linux-only
  private static final int ENETUNREACH = 101;
  private static final int ECONNREFUSED = 111;
  private static final int EHOSTUNREACH = 113;

  private SendFailure() {}

  /**
   * Whether the operating system reports the peer as unreachable: connection refused, or no route
   * to host. A message that is too long or a forbidden operation says nothing about the peer.
   */
  static boolean namesThePeer(Throwable cause) {
    if (cause instanceof Errors.NativeIoException failed) {
      int error = -failed.expectedErr();
      return error == ECONNREFUSED || error == EHOSTUNREACH || error == ENETUNREACH;
    }
    return cause instanceof PortUnreachableException
        || cause instanceof NoRouteToHostException
        || cause instanceof ConnectException;
  }
}
