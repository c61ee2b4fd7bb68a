package io.paceline.dns.zone;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.selection.SelectionContext;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/** A part of the name space that this server answers for. Immutable. */
interface Zone {
  /** The zone apex. */
  Name origin();

  /** The records of a name below the apex; null if there is no such name. */
  @Nullable NameRecords find(Lookup lookup);

  /**
   * A name to be found.
   *
   * @param name as in the query
   * @param origin the zone's apex in the letter case of the question, which the targets in the
   *     response repeat
   * @param labels the labels before the origin, leftmost first
   * @param catalog the state to answer from
   * @param index what this server has derived from that state
   * @param context the client and the time of the query
   * @param imports the services of linked datacenters
   */
  record Lookup(
      Name name,
      Name origin,
      List<String> labels,
      CatalogSnapshot catalog,
      CatalogIndex index,
      SelectionContext context,
      ServiceImports imports) {}
}
