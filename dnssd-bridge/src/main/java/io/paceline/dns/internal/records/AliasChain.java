package io.paceline.dns.internal.records;

import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/**
 * The result of following CNAME records from a name (RFC 1034 section 4.3.2).
 *
 * @param aliases the CNAME records in order, which are none if the name is no alias
 * @param rcode the response code for the last name
 * @param records the last name's records of the wanted type
 * @param weights the weight of each record; empty if all are equal
 * @param authority the SOA record, if the last name has no such records
 */
public record AliasChain(
    List<Record> aliases,
    int rcode,
    List<Record> records,
    List<Integer> weights,
    List<Record> authority) {
  /** The end of a chain that loops, is too long, or leads to a name that is not resolved yet. */
  public static final AliasChain UNRESOLVED = withoutRecords(Rcode.NOERROR, List.of());

  public static AliasChain withoutRecords(int rcode, List<Record> authority) {
    return new AliasChain(List.of(), rcode, List.of(), List.of(), authority);
  }

  /** Returns this chain, preceded by the aliases that led to it. */
  public AliasChain after(List<Record> earlier) {
    List<Record> all = Stream.concat(earlier.stream(), aliases.stream()).toList();
    return new AliasChain(all, rcode, records, weights, authority);
  }
}
