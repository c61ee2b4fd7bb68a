package io.paceline.consul.embedded;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.read.ConsulSource;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.settings.ConsulCatalogConfig;
import io.paceline.consul.status.ConsulException;
import java.util.ArrayList;
import java.util.List;

/**
 * A client for the Consul servers of one datacenter, shared by catalogs and registrations. It picks
 * a server at random and keeps using it. If a request fails in a way that another server might not,
 * the client fails over to a server that has not failed recently. Thread-safe.
 */
public final class ConsulConnection implements AutoCloseable {
  private final ServerGroup group;
  private final List<CatalogFront> catalogs = new ArrayList<>();
  private final SharedThreads.Lease sharedThreads = SharedThreads.lease();
  private boolean closed; // guarded by this

  public ConsulConnection(ServerGroup group) {
    this.group = group;
  }

  /** Creates the client without connecting. */
  public static ConsulConnection of(ClientConfig config) {
    return new ConsulConnection(ServerGroup.of(config));
  }

  /**
   * Starts to follow Consul's catalog with blocking queries, and returns a catalog that answers
   * from memory. It runs until these servers are closed, so call this method once and keep the
   * result.
   *
   * <p>The catalog follows the services that are configured, watched or recently looked up. Any
   * other service is unknown: its first lookup starts following it, and {@link ServiceCatalog#load}
   * waits for the response. While no server with a leader is reachable, the catalog shows the last
   * known state as stale. With more than 64 services in use, those that have been quiet for longest
   * are polled, so that their next change may take about 10 s to arrive.
   *
   * <p>The lists of services and nodes are unknown unless the catalog follows everything. It
   * follows everything for {@link ServiceCatalog#watchAll} and {@code followAll}. A server then
   * sends the whole catalog after every change.
   *
   * <p>An instance of a Paceline process is shown as critical once its session has ended.
   *
   * <p>The catalog is {@linkplain ServiceCatalog#ready ready} when a server has responded and the
   * configured services have arrived.
   *
   * @throws IllegalStateException if this client is closed
   */
  public synchronized ServiceCatalog startCatalog(ConsulCatalogConfig config) {
    if (closed) {
      throw new IllegalStateException("the client for Consul's servers is closed");
    }
    CatalogFront catalog = CatalogFront.open(new ConsulSource(group, config));
    catalogs.add(catalog);
    return catalog;
  }

  /** Returns the configured servers and those that are currently discovered. */
  public List<ConsulAddress> addresses() {
    return group.addresses();
  }

  /** Returns the number of requests sent to all servers, including failed ones. */
  public long requests() {
    return group.requests();
  }

  /**
   * Returns the implementation, through which Paceline's other modules send their requests. Its
   * type is not part of the API.
   *
   * @throws ClassCastException if the implementation is not of the given type
   */
  public <T> T unwrap(Class<T> type) {
    return type.cast(group);
  }

  public ServerGroup group() {
    return group;
  }

  /**
   * Closes the catalogs and aborts the requests in progress, whose callers get a {@link
   * ConsulException}.
   */
  @Override
  public void close() {
    synchronized (this) {
      closed = true; // from now on, the list of catalogs does not change
    }
    catalogs.forEach(CatalogFront::close);
    group.close();
    sharedThreads.close();
  }
}
