package io.paceline.dns;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.dns.internal.server.UnicastServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * A DNS server that answers queries from a {@link ServiceCatalog}. It supports Consul-style names,
 * DNS service discovery and reverse lookups, and stores no records of its own. It listens on the
 * same port for UDP and TCP.
 *
 * <p>If a service is registered with a host name, the server resolves that name. Servers for the
 * same catalog share a cache memory budget, but no other state.
 *
 * <p>Thread-safe. The server uses daemon threads. If one of them dies, as it can while the heap is
 * full, the server logs an error and closes its port, so that clients fail over.
 */
public final class DnsServer implements AutoCloseable {
  private final UnicastServer server;
  private final InetSocketAddress address;

  private DnsServer(UnicastServer server) {
    this.server = server;
    this.address = server.address();
  }

  /**
   * Starts a server that answers from the given catalog. It is ready for queries when this method
   * returns.
   *
   * @throws IllegalStateException if a required library is missing from the class path
   * @throws IOException if the server cannot listen on its address
   */
  public static DnsServer start(DnsConfig config, ServiceCatalog catalog) throws IOException {
    return new DnsServer(UnicastServer.start(config, DefaultServiceCatalog.of(catalog)));
  }

  /** Returns the bound UDP and TCP address, with the actual port if port 0 was configured. */
  public InetSocketAddress address() {
    return address;
  }

  /**
   * Stops the server immediately. When this method returns, all its threads have exited and all its
   * sockets are closed. The catalog stays open. Idempotent.
   */
  @Override
  public void close() {
    server.close();
  }

  @Override
  public String toString() {
    return "DnsServer[" + DisplayText.of(address) + "]";
  }
}
