package io.paceline.dns;

import io.paceline.catalog.CatalogSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * Completes one response with the records of the names that it leads to: an alias with those of its
 * target (RFC 1034 section 4.3.2), and SRV records with the addresses of theirs (RFC 2782). Stub
 * resolvers do not look further. The names may lie in our zones or outside, and one may lead to the
 * other. Used by one query.
 */
final class Targets {
  /** The limit of host names resolved for an SRV response; clients look the others up. */
  private static final int SERVERS_MAX = 100;

  /** TTLs count down, so a response with upstream records is valid for a second. */
  private static final long RESOLVED_MILLIS = 1_000;

  private final DnsResponder responder;
  private final DnsQuestion question;
  private final CatalogSnapshot catalog;

  private @Nullable CacheDependency dependency;
  private boolean stale;

  // where the last alias led to
  private final List<Record> aliases = new ArrayList<>();
  private int rcode;
  private List<Record> records = List.of();
  private List<Integer> weights = List.of();
  private List<Record> authority = List.of();

  /**
   * @param dependency of the incomplete response
   * @param stale whether its records are stale
   */
  Targets(
      DnsResponder responder,
      DnsQuestion question,
      CatalogSnapshot catalog,
      @Nullable CacheDependency dependency,
      boolean stale) {
    this.responder = responder;
    this.question = question;
    this.catalog = catalog;
    this.dependency = dependency;
    this.stale = stale;
  }

  /** The dependency of the completed response; null if it must not be cached. */
  @Nullable CacheDependency dependency() {
    return dependency;
  }

  /** The extended error of the completed response; -1 for none. */
  int extendedError() {
    return stale ? Staleness.STALE_ANSWER : -1;
  }

  /** The response that begins with an alias of the question's name. */
  DnsResponse follow(CNAMERecord alias, int limit, int originBytes) {
    follow(alias.getTarget(), question.type(), question.name());
    aliases.add(0, alias);
    return new DnsResponse(
        rcode,
        true,
        List.copyOf(aliases),
        records,
        weights,
        limit,
        authority,
        List.of(),
        extendedError(),
        originBytes,
        dependency);
  }

  /**
   * The addresses of SRV targets that have none among the additional records yet.
   *
   * @param servers records of any type
   */
  List<Record> addresses(List<Record> servers, List<Record> additional) {
    Set<Name> done = new HashSet<>();
    additional.stream().filter(Targets::isAddress).forEach(each -> done.add(each.getName()));
    List<Record> found = new ArrayList<>();
    int resolved = 0;
    for (Record each : servers) {
      if (each instanceof SRVRecord server
          && resolved < SERVERS_MAX
          && done.add(server.getTarget())) {
        resolved++;
        // at the target's own name, even if that is an alias: clients look for nothing else
        for (int type : new int[] {Type.A, Type.AAAA}) {
          follow(server.getTarget(), type, Name.root);
          records.stream()
              .limit(HostRecords.RECORDS_MAX)
              .forEach(address -> found.add(address.withName(server.getTarget())));
        }
      }
    }
    return found;
  }

  private static boolean isAddress(Record each) {
    return each.getType() == Type.A || each.getType() == Type.AAAA;
  }

  private void follow(Name first, int type, Name from) {
    aliases.clear();
    rcode = Rcode.NOERROR;
    records = List.of();
    weights = List.of();
    authority = List.of();
    Set<Name> seen = new HashSet<>(List.of(from));
    @Nullable Name next = first;
    while (next != null && seen.add(next) && seen.size() <= HostRecords.ALIASES_MAX) {
      DnsResponder.Located own = responder.locate(next, question, catalog);
      next = own == null ? resolved(next, type) : own(next, own, type);
    }
  }

  /** Takes over the records of a name in our zones; the next name if it is an alias. */
  private @Nullable Name own(Name name, DnsResponder.Located own, int type) {
    NameRecords found = own.records();
    dependOn(found == null ? null : found.dependency());
    stale |= found != null && found.isStale();
    RecordSet set = found == null ? RecordSet.EMPTY : found.of(type);
    CNAMERecord alias = set.alias();
    if (alias != null) {
      aliases.add(alias);
      return alias.getTarget();
    }
    if (set.records().isEmpty()) {
      rcode = found == null ? Rcode.NXDOMAIN : Rcode.NOERROR;
      authority =
          List.of(responder.soa(found == null ? own.origin() : name, own.origin(), catalog));
    } else {
      records = set.records();
      weights = set.weights();
    }
    return null;
  }

  /** The same for the response of a resolver, which may not know our zones. */
  private @Nullable Name resolved(Name name, int type) {
    HostRecords found = question.hosts().find(name, type);
    if (found == null || found.isFailure()) {
      dependency = null;
      return null;
    }
    long now = question.nowEpochMillis();
    dependOn(CacheDependency.until(Math.min(found.validUntilEpochMillis(), now + RESOLVED_MILLIS)));
    aliases.addAll(found.withTtl(found.aliases(), now));
    if (found.records().isEmpty() && !found.aliases().isEmpty()) {
      Record last = found.aliases().get(found.aliases().size() - 1);
      Name target = ((CNAMERecord) last).getTarget();
      if (responder.isOurs(target)) {
        return target;
      }
    }
    rcode = found.rcode();
    records = found.withTtl(found.records(), now);
    authority = found.withTtl(found.authority(), now);
    return null;
  }

  private void dependOn(@Nullable CacheDependency more) {
    dependency = dependency == null || more == null ? null : dependency.and(more);
  }
}
