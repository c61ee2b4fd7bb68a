package io.paceline.dns.records;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/**
 * The sections of a response before truncation.
 *
 * @param rcode the response code
 * @param authoritative whether the name lies in one of our zones
 * @param aliases the CNAME records that lead from the question's name to that of the answer
 * @param answers the records of the queried type
 * @param weights how often each of them should come first; empty if all are equal
 * @param limit how many of them one response may have
 * @param authority the zone's SOA in a negative response, its NS beside the SOA
 * @param additional the records that the client needs next, the most useful first: the end is
 *     dropped first
 * @param extendedError the extended error for clients with EDNS (RFC 8914); -1 for none
 * @param originBytes length of the zone's name, whose letter case the records repeat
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
    int extendedError,
    int originBytes,
    @Nullable CacheDependency dependency) {

  /** RFC 8914 section 4.1: an error without a code of its own. */
  public static final int OTHER = 0;

  /** Section 4.4. */
  public static final int STALE_ANSWER = 3;

  /** Section 4.20. */
  public static final int STALE_NXDOMAIN = 19;

  /** Section 4.21: not authoritative for the name. */
  static final int NOT_AUTHORITATIVE = 20;

  /** Section 4.22: not supported. */
  public static final int NOT_SUPPORTED = 21;

  /** Section 4.23. */
  public static final int NO_REACHABLE_AUTHORITY = 22;

  /** Outside all our zones. */
  public static final DnsResponse REFUSED = error(Rcode.REFUSED, NOT_AUTHORITATIVE);

  public static DnsResponse error(int rcode, int extendedError) {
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
        0,
        null);
  }

  public boolean isOutsideZones() {
    return rcode == Rcode.REFUSED && extendedError == NOT_AUTHORITATIVE;
  }
}
