package io.paceline.catalog.source;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.Subscription;
import java.util.List;

/**
 * Supplies the services imported from linked datacenters. This is the remote counterpart of {@link
 * CatalogSource}. Implementations must be thread-safe and non-blocking.
 */
public interface RemoteCatalogs {
  /** An empty implementation for processes without gossip, which cannot link datacenters. */
  RemoteCatalogs NONE =
      new RemoteCatalogs() {
        @Override
        public List<RemoteDatacenter> datacenters() {
          return List.of();
        }

        @Override
        public Freshness freshness() {
          return Freshness.CURRENT;
        }

        @Override
        public Subscription subscribe(Runnable onChange) {
          return () -> {};
        }

        @Override
        public boolean request(String service) {
          return false;
        }

        @Override
        public Subscription retain(String service) {
          return () -> {};
        }

        @Override
        public boolean requestAll() {
          return false;
        }

        @Override
        public Subscription retainAll() {
          return () -> {};
        }
      };

  /**
   * Returns the linked datacenters in failover order. This is a single volatile read, and the same
   * list instance is returned until the data changes.
   */
  List<RemoteDatacenter> datacenters();

  /**
   * Returns the freshness of the {@link #datacenters} list, which indicates whether it is complete.
   * Call this method before reading the list.
   */
  Freshness freshness();

  /**
   * Runs a listener whenever the datacenters or their freshness change. The listener must not
   * block.
   */
  Subscription subscribe(Runnable onChange);

  /**
   * Starts importing a service if a linked datacenter might export it. Once more than 1,024 names
   * have been requested, names not exported by any datacenter are evicted. Invalid names are
   * ignored.
   *
   * @return whether a response from a reachable datacenter is pending
   */
  boolean request(String service);

  /**
   * Like {@link #request}, but loads the full service and node lists. They are stored separately
   * and kept for ten minutes after the last call.
   */
  boolean requestAll();

  /** Imports a service until the subscription is closed. */
  Subscription retain(String service);

  /** Keeps the service and node lists loaded until the subscription is closed. */
  Subscription retainAll();
}
