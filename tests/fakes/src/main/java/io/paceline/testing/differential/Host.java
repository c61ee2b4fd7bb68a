package io.paceline.testing.differential;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import javax.net.ServerSocketFactory;
import org.jspecify.annotations.Nullable;

/** Binds one client library or gateway to the differential test. */
public interface Host {
  /** Returns a new client for the deployment. The client has the same settings on both sides. */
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
   * Returns whether the host's own retry avoids the instance that has just failed. If not, the cost
   * of a rejecting instance is a matter of chance, and is not compared.
   */
  default boolean retriesElsewhere() {
    return false;
  }

  /** Sends requests. Thread-safe. */
  @FunctionalInterface
  interface Client {
    /**
     * Sends the request, blocks, and returns the response body. May throw if the response has an
     * error status.
     */
    @Nullable String send(Order order) throws Exception;
  }
}
