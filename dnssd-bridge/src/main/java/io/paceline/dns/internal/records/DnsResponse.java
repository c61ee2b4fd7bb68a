package io.paceline.dns.internal.records;

import io.paceline.catalog.Freshness;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/**
 * The sections of a response before truncation.
 *
 * @param rcode the response code
 * @param authoritative whether the name is in one of our zones
 * @param aliases the CNAME chain from the queried name to the answers
 * @param answers the records of the queried type
 * @param weights the relative probability of each answer being listed first; empty if all are equal
 * @param limit the maximum number of answers per response
 * @param authority the zone's SOA record for a negative response, or its NS record for an SOA query
 * @param additional the records that the client will need next, most useful first, since truncation
 *     drops from the end
 * @param extendedError the extended error, or null
 * @param freshness the freshness of the underlying catalog data
 * @param originBytes the length of the zone name, whose case is preserved in the records
 * @param dependency the catalog state that the response depends on, or null if it must not be
 *     cached
 */
public record DnsResponse(
    int rcode,
    boolean authoritative,
    List<Record> aliases,
    List<Record> answers,
    List<Integer> weights,
    int limit,
    List<Record> authority,
    List<Record> additional,
    @Nullable ExtendedError extendedError,
    Freshness freshness,
    int originBytes,
    @Nullable CacheDependency dependency) {

  /**
   * Describes the zone data that a response is built from.
   *
   * @param origin the zone apex
   * @param dependency null if the response must not be cached
   */
  public record Source(Name origin, Freshness freshness, @Nullable CacheDependency dependency) {}

  /** Returns a response with records of the queried name and type. */
  public static DnsResponse positive(
      List<Record> answers,
      List<Integer> weights,
      int limit,
      List<Record> authority,
      List<Record> additional,
      Source source) {
    return authoritative(
        Rcode.NOERROR, List.of(), answers, weights, limit, authority, additional, source);
  }

  /** Returns NXDOMAIN, or NODATA if the code is NOERROR (RFC 2308). */
  public static DnsResponse negative(
      int rcode, Record soa, List<Record> additional, Source source) {
    return authoritative(
        rcode,
        List.of(),
        List.of(),
        List.of(),
        Integer.MAX_VALUE,
        List.of(soa),
        additional,
        source);
  }

  /** Returns the response for a name that is an alias. */
  public static DnsResponse aliased(AliasChain chain, int limit, Source source) {
    return authoritative(
        chain.rcode(),
        chain.aliases(),
        chain.records(),
        chain.weights(),
        limit,
        chain.authority(),
        List.of(),
        source);
  }

  private static DnsResponse authoritative(
      int rcode,
      List<Record> aliases,
      List<Record> answers,
      List<Integer> weights,
      int limit,
      List<Record> authority,
      List<Record> additional,
      Source source) {
    return new DnsResponse(
        rcode,
        true,
        aliases,
        answers,
        weights,
        limit,
        authority,
        additional,
        null,
        source.freshness(),
        source.origin().length(),
        source.dependency());
  }

  public static DnsResponse error(int rcode, @Nullable ExtendedError extendedError) {
    return error(rcode, extendedError, Freshness.CURRENT);
  }

  /**
   * Returns a SERVFAIL response for a name that is missing while the catalog is stale or
   * incomplete.
   */
  public static DnsResponse unknown(Freshness freshness) {
    return error(Rcode.SERVFAIL, null, freshness);
  }

  /**
   * Returns the response for a name outside all our zones.
   *
   * @param freshness stale or unknown if this is a reverse lookup and the catalog may be missing
   *     the address
   */
  public static DnsResponse outsideZones(Freshness freshness) {
    return error(Rcode.REFUSED, ExtendedError.NOT_AUTHORITATIVE, freshness);
  }

  private static DnsResponse error(
      int rcode, @Nullable ExtendedError extendedError, Freshness freshness) {
    return new DnsResponse(
        rcode,
        false,
        List.of(),
        List.of(),
        List.of(),
        Integer.MAX_VALUE,
        List.of(),
        List.of(),
        extendedError,
        freshness,
        0,
        null);
  }

  public boolean isOutsideZones() {
    return rcode == Rcode.REFUSED && ExtendedError.NOT_AUTHORITATIVE.equals(extendedError);
  }
}
