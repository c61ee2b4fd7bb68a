package io.paceline.wiring;

import io.paceline.catalog.server.ListenException;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Starts a server on the first free port of a range. It binds each port instead of probing it, so
 * processes that start at the same time cannot choose the same one.
 */
public final class PortRange {
  /** Starts a server at an address, and leaves nothing behind if it fails. */
  public interface Starter<T> {
    T start(InetSocketAddress address) throws IOException;
  }

  private PortRange() {}

  /**
   * Tries {@code count} consecutive ports, beginning with the port of {@code first}.
   *
   * @param protocol the listener that uses the range. If a different listener fails, no further
   *     ports are tried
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
