package io.paceline.testing.differential;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import javax.net.ServerSocketFactory;
import org.jspecify.annotations.Nullable;

/** Adapts a client library or gateway for use in the differential test. */
public interface Host {
  /** Creates a client for the deployment, using the same settings with and without Paceline. */
  Client open(Side side, Deployment deployment) throws Exception;

  /** Starts the server for one instance. The default implementation serves HTTP/1.1. */
  default Closeable serve(InetSocketAddress address, Deployment deployment, Backend backend)
      throws IOException {
    ServerSocketFactory sockets =
        deployment.settings().tls()
            ? deployment.tls().getServerSocketFactory()
            : ServerSocketFactory.getDefault();
    return new BackendServer(sockets, address, backend);
  }

  /**
   * Returns whether the library's built-in retry avoids the instance that just failed. If not,
   * workloads with a rejecting instance are skipped, because their failure counts would be random.
   */
  default boolean retriesElsewhere() {
    return false;
  }

  /** Sends requests. Thread-safe. */
  @FunctionalInterface
  interface Client {
    /**
     * Sends the request synchronously and returns the response body. May throw if the response has
     * an error status.
     */
    @Nullable String send(Order order) throws Exception;
  }
}
