package io.paceline.consul.internal.client;

import io.paceline.catalog.internal.front.CatalogFront;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.read.ConsulFront;
import io.paceline.consul.internal.read.ConsulSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The implementation of {@code ConsulServers}. It owns the client for one datacenter's servers and
 * the catalogs that use that client. Thread-safe.
 */
public final class ConsulConnection implements AutoCloseable {
  private final ServerGroup group;
  private final List<CatalogFront> catalogs = new ArrayList<>();
  private final SharedThreads.Lease sharedThreads = SharedThreads.lease();
  private boolean closed; // guarded by this

  public ConsulConnection(ServerGroup group) {
    this.group = group;
    group.failStop().onFailure(reason -> close());
  }

  /** Creates the client without connecting. */
  public static ConsulConnection of(LoadedConfig config) {
    return new ConsulConnection(ServerGroup.of(config));
  }

  /**
   * Sends one request with a temporary client, and blocks until it has the response.
   *
   * @return the decoded response, or empty if no server gave a valid one in time
   */
  public static <T> Optional<T> ask(
      LoadedConfig config,
      ConsulRequest request,
      Pending.Step<ConsulResponse, T> decode,
      Duration timeout) {
    try (ConsulConnection once = of(config)) {
      var answer = once.group.submit(() -> once.group.send(request).map(decode));
      return Optional.of(SharedThreads.failAfter(timeout, answer).join());
    } catch (CompletionException e) {
      return Optional.empty();
    }
  }

  /**
   * Starts watching Consul's catalog with blocking queries, and returns a catalog that answers from
   * memory. This also starts the probes that select the server. It runs until this client is
   * closed, so call this method once and keep the result.
   *
   * @throws IllegalStateException if this client is closed
   */
  public synchronized ConsulFront startCatalog() {
    if (closed) {
      throw new IllegalStateException("the Consul client is closed");
    }
    ConsulFront catalog = new ConsulFront(new ConsulSource(group));
    catalogs.add(catalog);
    return catalog;
  }

  public ServerGroup group() {
    return group;
  }

  /**
   * Closes the catalogs and aborts in-flight requests, whose callers get a {@link ConsulException}.
   */
  @Override
  public void close() {
    synchronized (this) {
      // No catalogs can be added after this point, so the list is safe to read without the lock.
      closed = true;
    }
    group.failStop().reason().ifPresent(why -> catalogs.forEach(catalog -> catalog.close(why)));
    catalogs.forEach(CatalogFront::close);
    group.close();
    sharedThreads.close();
  }
}
