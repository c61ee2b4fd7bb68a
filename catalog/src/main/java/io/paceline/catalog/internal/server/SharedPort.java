package io.paceline.catalog.internal.server;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Binds a server that uses the same port number for UDP and TCP. Thread-safe.
 *
 * <p>For port 0, the system picks a port that is free for one protocol, but it may be taken for the
 * other. Asking the system again is not enough, because Windows hands out consecutive ports, and
 * Hyper-V reserves hundreds in a row for only one protocol. So further attempts use random ports.
 */
public final class SharedPort {
  /** The start of the dynamic port range (RFC 6335 section 6). */
  private static final int MIN_DYNAMIC_PORT = 49_152;

  private static final int MAX_PORT = 65_535;
  private static final int MAX_RANDOM_PORTS = 32;

  /** Binds a server's UDP and TCP sockets to one address. If it throws, none stays bound. */
  public interface Binder<T> {
    T bind(InetSocketAddress address) throws BindException;
  }

  private SharedPort() {}

  /**
   * Binds the address. If its port is 0, finds a port that is free for both protocols.
   *
   * @throws BindException the failure of the first attempt, if no attempt succeeds
   */
  public static <T> T bind(InetSocketAddress address, Binder<T> binder) throws BindException {
    try {
      return binder.bind(address);
    } catch (BindException failure) {
      for (int i = 0; address.getPort() == 0 && i < MAX_RANDOM_PORTS; i++) {
        int port = ThreadLocalRandom.current().nextInt(MIN_DYNAMIC_PORT, MAX_PORT + 1);
        try {
          return binder.bind(new InetSocketAddress(address.getAddress(), port));
        } catch (BindException _) {
          // Try another port.
        }
      }
      throw failure;
    }
  }
}
