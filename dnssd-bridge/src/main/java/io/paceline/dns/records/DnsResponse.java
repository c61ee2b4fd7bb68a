package io.paceline.dns.records;

import io.paceline.catalog.Freshness;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/**
 * The sections of a response before truncation.
 *
 * @param rcode the response code
 * @param authoritative whether the name lies in one of our zones
 * @param aliases the CNAME records that lead from the question's name to the answer's name
 * @param answers the records of the queried type
 * @param weights how often each answer should come first; empty if all are equal
 * @param limit the maximum number of answers per response
 * @param authority the zone's SOA in a negative response, or its NS record in a response to an SOA
 *     query
 * @param additional the records that the client needs next, the most useful first, because
 *     truncation drops the last ones
 * @param extendedError the extended error, or null
 * @param freshness the freshness of the catalog data that the response was made from
 * @param originBytes the length of the zone name. The records preserve that name's letter case
 * @param dependency the catalog state that the response is valid for; null if it must not be cached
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
   * @param freshness stale or unknown if this is a reverse name that the catalog may be missing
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
