package io.paceline.dns.internal.zone;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.dns.internal.records.TxtFilter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/** A DNS zone for which this server is authoritative. Immutable. */
interface Zone {
  /** Returns the zone apex. */
  Name origin();

  /**
   * Returns the records for a name below the apex, or null if the catalog has no such name.
   * Implementations must tell the lookup how fresh the data they read is.
   */
  @Nullable NameRecords find(Lookup lookup);

  /**
   * The context for looking up one name.
   *
   * @param name the name as it appears in the query
   * @param origin the zone apex, preserving the case used in the query. Targets in the response use
   *     the same case
   * @param labels the labels before the origin, from left to right
   * @param catalog the snapshot to answer from
   * @param index the snapshot's index
   * @param context the client and query time
   * @param loads loads the catalog data that the query needs
   * @param read accumulates the freshness of all data used in the result
   */
  record Lookup(
      Name name,
      Name origin,
      List<String> labels,
      CatalogSnapshot catalog,
      CatalogIndex index,
      SelectionContext context,
      PendingLoads loads,
      DataRead read) {

    /**
     * Returns a service's view from the snapshot, and records its freshness. Also starts loading
     * the service, which defers the query if the snapshot does not have it yet.
     */
    ServiceView service(String service) {
      ServiceView view = catalog.service(service);
      loads.start(service, view.freshness().isUnknown());
      read.add(view.freshness());
      return view;
    }

    /** Returns the metadata that an instance's TXT records show. */
    Map<String, String> txtMeta(ServiceEntry entry, List<String> txtKeys) {
      return new TxtFilter(txtKeys).metaOf(entry, /* fromConsul= */ loads.canForward());
    }

    ForwardedNames forwarded() {
      return new ForwardedNames(this);
    }

    /**
     * Records that the result depends on the full node and service lists, loading them if
     * necessary.
     */
    void dependOnLists() {
      loads.startAll(catalog.freshness().isUnknown());
      read.add(catalog.freshness());
    }

    /**
     * Records that the result depends on gossip pool membership, which is available without loading
     * the full lists. Gossip loads both together; with Consul, that would watch the whole catalog.
     */
    void dependOnSources() {
      if (catalog.sourceFreshness().isUnknown() && !loads.canForward()) {
        loads.startAll(true);
      }
      read.add(catalog.sourceFreshness());
    }

    /**
     * Returns the result for a valid name that has no records in the catalog. The name is treated
     * as an empty non-terminal only if it has subdomains and the data is current.
     *
     * @param hasNamesBelow whether the name has subdomains in the catalog
     */
    @Nullable NameRecords withoutRecords(boolean hasNamesBelow) {
      return hasNamesBelow && read.freshness().isCurrent() ? NameRecords.NONE : null;
    }
  }

  /** Accumulates the freshness of the data read during a lookup. */
  final class DataRead {
    private Freshness freshness = Freshness.CURRENT;

    void add(Freshness more) {
      freshness = freshness.and(more);
    }

    Freshness freshness() {
      return freshness;
    }
  }
}
