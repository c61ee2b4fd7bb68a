package io.paceline.catalog.front;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.RemoteCatalogs;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Merges linked datacenters into a source's snapshots. While it is certain that no datacenters are
 * linked, it returns the source's snapshots unchanged. Thread-safe and lock-free.
 */
@SuppressWarnings("ReferenceEquality") // local and remote state is replaced only when it changes
final class LinkedSnapshots {
  private static final Freshness PERMISSION_UNKNOWN =
      Cause.NOT_LOADED.unknown("it is not known whether the service may fail over");

  private final CatalogSource source;
  private final RemoteCatalogs remotes;

  /** The last combined snapshot, or null if there has been nothing to combine yet. */
  private final AtomicReference<@Nullable Snapshot> latest = new AtomicReference<>();

  LinkedSnapshots(CatalogSource source, RemoteCatalogs remotes) {
    this.source = source;
    this.remotes = remotes;
  }

  /** Returns the combined local and remote snapshot, which is reused until either changes. */
  CatalogSnapshot current() {
    while (true) {
      Snapshot last = latest.get();
      CatalogSnapshot local = source.snapshot();
      Freshness complete = remotes.freshness();
      List<RemoteDatacenter> linked = remotes.datacenters();
      if (last == null && linked.isEmpty() && complete.isCurrent()) {
        return local;
      }
      boolean sameRemotes =
          last != null && last.remotes == linked && last.remotesFreshness == complete;
      if (last != null && sameRemotes && last.local == local) {
        return last;
      }
      long remoteChanges = (last == null ? 0 : last.remoteChanges) + (sameRemotes ? 0 : 1);
      Snapshot next = new Snapshot(source, local, linked, complete, remoteChanges);
      if (latest.compareAndSet(last, next)) {
        return next;
      }
    }
  }

  private record Snapshot(
      CatalogSource source,
      CatalogSnapshot local,
      List<RemoteDatacenter> remotes,
      Freshness remotesFreshness,
      long remoteChanges)
      implements CatalogSnapshot {

    @Override
    public long version() {
      return local.version() + remoteChanges;
    }

    @Override
    public List<RemoteDatacenter> failoverOrder(String service) {
      return remotes.isEmpty() || source.failover(service) == Failover.Permission.ALLOWED
          ? remotes
          : List.of();
    }

    @Override
    public Freshness freshness(String service) {
      Freshness here = local.service(service).freshness();
      Failover.Permission permission = source.failover(service);
      if (permission == Failover.Permission.DENIED) {
        return here;
      }
      Freshness all = here.and(remotesFreshness);
      // Use an indexed loop to keep lookups allocation-free.
      for (int i = 0; i < remotes.size(); i++) {
        RemoteDatacenter remote = remotes.get(i);
        if (remote.allowsFailover() && remote.mayHave(service)) {
          all =
              all.and(
                  permission == Failover.Permission.ALLOWED
                      ? remote.catalog().service(service).freshness()
                      : PERMISSION_UNKNOWN);
        }
      }
      return all;
    }

    @Override
    public Freshness freshness() {
      return local.freshness();
    }

    @Override
    public Freshness sourceFreshness() {
      return local.sourceFreshness();
    }

    @Override
    public Freshness nodeFreshness(String name) {
      return local.nodeFreshness(name);
    }

    @Override
    public ServiceView service(String name) {
      return local.service(name);
    }

    @Override
    public Collection<ServiceView> services() {
      return local.services();
    }

    @Override
    public Collection<ServiceView> unknownServices() {
      return local.unknownServices();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return local.node(name);
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return local.nodes();
    }

    @Override
    public String toString() {
      return SnapshotBuilder.describe(this);
    }
  }
}
