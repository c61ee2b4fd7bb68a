package io.paceline.catalog.source;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.Subscription;
import java.util.List;

/**
 * Supplies the services that this member imports from linked datacenters, as a {@link
 * CatalogSource} supplies the local ones. Implementations are thread-safe, and no method blocks.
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
   * Returns the linked datacenters in failover order. A call costs one volatile read, which returns
   * the same object until something changes.
   */
  List<RemoteDatacenter> datacenters();

  /** Returns whether {@link #datacenters} is complete. Call this method before reading the list. */
  Freshness freshness();

  /**
   * Runs a listener whenever the datacenters or their freshness change. The listener must not
   * block.
   */
  Subscription subscribe(Runnable onChange);

  /**
   * Starts importing a service if a datacenter may have it. Once more than 1,024 names have been
   * requested, those that no datacenter exports are evicted. An invalid name is ignored.
   *
   * @return whether the response of a reachable datacenter is pending
   */
  boolean request(String service);

  /**
   * Like {@link #request}, but loads the lists of services and nodes into separate memory, and
   * keeps them for ten minutes after the last call.
   */
  boolean requestAll();

  /** Imports a service until the subscription is closed. */
  Subscription retain(String service);

  /** Keeps the lists of services and nodes loaded until the subscription is closed. */
  Subscription retainAll();
}
