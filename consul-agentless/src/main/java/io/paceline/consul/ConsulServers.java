package io.paceline.consul;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.embedded.ConsulConnection;
import io.paceline.consul.embedded.NodeRegistration;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulCatalogConfig;
import io.paceline.consul.settings.RegistrationConfig;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A client for the Consul servers of one datacenter, shared by a catalog and registrations. It
 * picks a server at random and keeps using it. If a request fails but might succeed elsewhere, the
 * client fails over to a server that has not failed recently. Thread-safe.
 */
public final class ConsulServers implements AutoCloseable {
  private final ConsulCatalogConfig reads;
  private final Duration sessionTtl;
  private final ConsulConnection connection;
  private @Nullable ServiceCatalog catalog; // guarded by this

  private ConsulServers(ConsulConfig config) throws IOException {
    ConsulCatalogConfig.Builder builder = ConsulCatalogConfig.builder();
    config.consistency().ifPresent(builder::consistency);
    config.maxStale().ifPresent(builder::maxStale);
    reads = builder.build();
    sessionTtl = RegistrationConfig.sessionTtlOrDefault(config.sessionTtl());
    connection = ConsulConnection.of(ClientConfig.load(config));
  }

  /**
   * Creates the client without connecting.
   *
   * @throws IllegalArgumentException if a setting is invalid
   * @throws IOException if a token or TLS file is unreadable or invalid
   */
  public static ConsulServers of(ConsulConfig config) throws IOException {
    return new ConsulServers(config);
  }

  /**
   * Returns Consul's catalog, which serves lookups from memory. The first call starts its blocking
   * queries. The catalog is {@linkplain ServiceCatalog#ready ready} when a server has responded.
   *
   * <p>The catalog follows the services that are watched or were recently looked up. Any other
   * service is unknown at first. Looking it up makes the catalog follow it, and {@link
   * ServiceCatalog#load} waits for the response. While no server with a leader is reachable, the
   * catalog shows the last known state as stale. Up to 64 services have a blocking query each, or
   * fewer if other processes share the connection limit. The others are polled after the catalog
   * has changed.
   *
   * <p>The lists of services and nodes are unknown unless {@link ServiceCatalog#watchAll} makes the
   * catalog follow everything. A server then sends the whole catalog after every change.
   *
   * <p>An instance of a Paceline process is shown as critical once its session has ended.
   *
   * @throws IllegalStateException if this client was closed before the first call
   */
  public synchronized ServiceCatalog catalog() {
    if (catalog == null) {
      catalog = connection.startCatalog(reads);
    }
    return catalog;
  }

  NodeRegistration startRegistration(String node, String advertise) {
    return NodeRegistration.start(
        connection, RegistrationConfig.builder(node, advertise).sessionTtl(sessionTtl).build());
  }

  /** Closes the catalog, and aborts in-flight requests. */
  @Override
  public void close() {
    connection.close();
  }

  @Override
  public String toString() {
    return "ConsulServers" + connection.group().addresses();
  }
}
