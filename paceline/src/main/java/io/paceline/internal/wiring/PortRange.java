package io.paceline.internal.wiring;

import io.paceline.common.ListenException;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Starts a server on the first free port in a range. Each port is tried by actually binding to it,
 * so processes that start concurrently cannot pick the same one.
 */
public final class PortRange {
  /**
   * Starts a server at the given address. Implementations must release all resources on failure.
   */
  public interface Starter<T> {
    T start(InetSocketAddress address) throws IOException;
  }

  private PortRange() {}

  /**
   * Tries {@code count} consecutive ports, starting at {@code first}.
   *
   * @param protocol the protocol that the range is for. A bind failure for any other protocol is
   *     rethrown immediately
   * @throws ListenException if no port could be bound. The exception describes the last attempt
   */
  public static <T> T listen(
      ListenException.Protocol protocol, InetSocketAddress first, int count, Starter<T> starter)
      throws IOException {
    for (int i = 0; ; i++) {
      try {
        return starter.start(new InetSocketAddress(first.getAddress(), first.getPort() + i));
      } catch (ListenException e) {
        if (e.protocol() != protocol || i + 1 >= count) {
          throw e;
        }
      }
    }
  }
}
