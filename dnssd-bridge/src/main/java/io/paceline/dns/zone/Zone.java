package io.paceline.dns.zone;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.balancer.eligibility.SelectionContext;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/** A DNS zone for which this server is authoritative. Immutable. */
interface Zone {
  /** Returns the zone apex. */
  Name origin();

  /**
   * Returns the records for a name below the apex, or null if the catalog has no such name. The
   * zone reports to the lookup how fresh the data it read was.
   */
  @Nullable NameRecords find(Lookup lookup);

  /**
   * The context for looking up one name.
   *
   * @param name the name as it appears in the query
   * @param origin the zone's apex in the letter case of the question. Targets in the response use
   *     the same case
   * @param labels the labels before the origin, leftmost first
   * @param catalog the snapshot to answer from
   * @param index the index of that snapshot
   * @param context the client and the time of the query
   * @param loads loads the catalog data that the query needs
   * @param read collects the freshness of the data that the result depends on
   */
  record Lookup(
      Name name,
      Name origin,
      List<String> labels,
      CatalogSnapshot catalog,
      CatalogIndex index,
      SelectionContext context,
      ServiceLoads loads,
      DataRead read) {

    /** Returns a service's view in the local catalog, and makes the result depend on it. */
    ServiceView service(String service) {
      ServiceView view = catalog.service(service);
      loads.startLocal(service, view.freshness().isUnknown());
      read.add(view.freshness());
      return view;
    }

    ForwardedNames forwarded() {
      return new ForwardedNames(this);
    }

    /** Makes the result depend on the lists of all nodes and services. */
    void dependOnLists() {
      loads.startAllLocal(catalog.freshness().isUnknown());
      read.add(catalog.freshness());
    }

    /** Makes the result depend on the members of the pool, which need not be loaded. */
    void dependOnSources() {
      if (catalog.sourceFreshness().isUnknown()) {
        loads.startAllLocal(true);
      }
      read.add(catalog.sourceFreshness());
    }

    /**
     * Returns the result for a name that could have records, but has none in the catalog. The name
     * is treated as an empty non-terminal only if the data is current.
     *
     * @param hasNamesBelow whether the catalog has names below it
     */
    @Nullable NameRecords withoutRecords(boolean hasNamesBelow) {
      return hasNamesBelow && read.freshness().isCurrent() ? NameRecords.NONE : null;
    }
  }

  /** The freshness of the data that one lookup has read. */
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
