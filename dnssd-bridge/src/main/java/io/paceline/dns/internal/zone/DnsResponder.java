package io.paceline.dns.internal.zone;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.catalog.internal.lookup.LocalCaller;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.records.AliasChain;
import io.paceline.dns.internal.records.CacheDependency;
import io.paceline.dns.internal.records.DnsResponse;
import io.paceline.dns.internal.records.DnsResponse.Source;
import io.paceline.dns.internal.records.Labels;
import io.paceline.dns.internal.resolve.HostRecords;
import io.paceline.dns.internal.wire.DnsQuery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
 * Computes the response to a question from a catalog snapshot, without I/O or size limits.
 * Thread-safe.
 */
public final class DnsResponder {
  /** The zones, sorted with the longest origin first. */
  private final List<Zone> zones;

  private final ZoneAuthority authority;
  private final DnsConfig settings;
  private final int recordLimit;
  private final LocalCaller local;
  private final String node;

  /** The fallback zone for addresses outside all configured reverse zones. */
  private final ReverseZone anyAddress;

  /** The index of the most recently queried snapshot. */
  private volatile @Nullable CatalogIndex index;

  public DnsResponder(DnsConfig config, LocalCaller local) {
    this.zones = zones(config);
    this.authority = new ZoneAuthority(config);
    this.settings = config;
    this.recordLimit = config.recordLimit() == 0 ? Integer.MAX_VALUE : config.recordLimit();
    this.local = local;
    this.node = config.node().orElse("");
    this.anyAddress = new ReverseZone(Name.root, config);
  }

  private static List<Zone> zones(DnsConfig config) {
    HostNames hosts = new HostNames(config);
    List<Zone> zones = new ArrayList<>();
    zones.add(new ConsulZone(Labels.absolute(config.domain()), config, hosts));
    config
        .alternativeDomains()
        .forEach(d -> zones.add(new ConsulZone(Labels.absolute(d), config, hosts)));
    config.reverseZones().forEach(d -> zones.add(new ReverseZone(Labels.absolute(d), config)));
    zones.sort(Comparator.comparingInt((Zone zone) -> zone.origin().labels()).reversed());
    return List.copyOf(zones);
  }

  /**
   * The result of looking up a name in one of our zones.
   *
   * @param origin the zone apex
   * @param records the records, or null if the catalog has no such name
   * @param freshness the freshness of the data used for the lookup
   */
  private record Located(Name origin, @Nullable NameRecords records, Freshness freshness) {
    /** Returns whether the name may exist even though it is missing from the catalog. */
    boolean isUnknown() {
      return records == null && !freshness.isCurrent();
    }
  }

  /**
   * Answers a question from the snapshot alone. Services and host names that are not available yet
   * are recorded in the question, so that the caller can wait for them and ask again.
   */
  public DnsResponse respond(DnsQuestion question, CatalogSnapshot catalog) {
    Located located = locate(question.name(), question, catalog);
    if (located == null) {
      return outsideZones(question, catalog);
    }
    if (located.isUnknown()) {
      return DnsResponse.unknown(located.freshness());
    }
    Name origin = located.origin();
    NameRecords found = located.records();
    if (found == null) {
      Record soa = authority.soa(origin, origin, catalog);
      return DnsResponse.negative(
          Rcode.NXDOMAIN, soa, List.of(), new Source(origin, Freshness.CURRENT, null));
    }
    return positive(question, found, located.freshness(), origin, catalog);
  }

  /** Looks up a query name or target name. Returns null if it is outside our zones. */
  private @Nullable Located locate(Name name, DnsQuestion question, CatalogSnapshot catalog) {
    Zone zone = zoneOf(name);
    if (zone == null) {
      return null;
    }
    Name origin = new Name(name, name.labels() - zone.origin().labels());
    Zone.Lookup lookup = lookup(name, origin, question, catalog);
    NameRecords found = find(zone, lookup);
    return new Located(origin, found, lookup.read().freshness());
  }

  private Zone.Lookup lookup(
      Name name, Name origin, DnsQuestion question, CatalogSnapshot catalog) {
    return new Zone.Lookup(
        name,
        origin,
        Labels.before(name, origin),
        catalog,
        indexOf(catalog),
        context(question),
        question.loads(),
        new Zone.DataRead());
  }

  /**
   * Returns the zone with the longest matching origin, or null if the name is outside our zones.
   */
  private @Nullable Zone zoneOf(Name name) {
    for (Zone zone : zones) {
      if (name.subdomain(zone.origin())) {
        return zone;
      }
    }
    return null;
  }

  private @Nullable NameRecords find(Zone zone, Zone.Lookup lookup) {
    List<String> labels = lookup.labels();
    if (labels.isEmpty()) {
      return authority.apex(lookup.origin(), lookup.catalog());
    }
    boolean server =
        labels.size() == 1 && Names.equal(labels.getFirst(), ZoneAuthority.NAME_SERVER);
    boolean ownServer = server && !ReverseName.isBelowArpa(lookup.origin());
    return ownServer ? authority.server(lookup) : zone.find(lookup);
  }

  /**
   * Builds the response for a name outside our zones. A reverse lookup for an address in the
   * catalog is still answered, as if the name were its own zone.
   */
  private DnsResponse outsideZones(DnsQuestion question, CatalogSnapshot catalog) {
    ReverseName reverse = ReverseName.parse(question.name());
    if (reverse == null || !reverse.isWhole()) {
      return DnsResponse.outsideZones(Freshness.CURRENT);
    }
    Name name = question.name();
    Zone.Lookup lookup = lookup(name, name, question, catalog);
    NameRecords found = anyAddress.find(lookup);
    return found == null
        ? DnsResponse.outsideZones(lookup.read().freshness())
        : positive(question, found, lookup.read().freshness(), name, catalog);
  }

  /**
   * Builds the response for an existing name. A missing record type gets NODATA even if the data is
   * not current, because musl fails the whole lookup if its AAAA query gets SERVFAIL.
   */
  private DnsResponse positive(
      DnsQuestion question,
      NameRecords found,
      Freshness freshness,
      Name origin,
      CatalogSnapshot catalog) {
    int type = question.type();
    RecordSet all = found.of(type);
    RecordSet set =
        type == Type.ANY ? RecordSet.of(any(question, found)) : all.withOneAlias(question.seed());
    List<Record> records = set.records();
    // ANY responses are not cached, because they differ between UDP and TCP.
    CacheDependency dependency =
        type == Type.ANY || all.hasSeveralAliases() ? null : found.dependency();
    if (dependency != null && (type == Type.SRV || type == Type.PTR || type == Type.TXT)) {
      // Also depend on the node list, because these responses contain SRV targets, and a target
      // changes if another node takes the same name.
      dependency = dependency.and(CacheDependency.ofNodes(catalog));
    }
    var targets = new Targets(question, catalog, dependency, freshness);
    CNAMERecord alias = set.alias();
    if (alias != null && type != Type.CNAME && type != Type.ANY) {
      AliasChain chain = targets.follow(alias.getTarget(), type, question.name());
      return chain.rcode() == Rcode.SERVFAIL
          ? DnsResponse.unknown(targets.freshness)
          : DnsResponse.aliased(chain.after(List.of(alias)), recordLimit, targets.source(origin));
    }
    List<Record> additional = new ArrayList<>(set.additional());
    // Look up the missing addresses of SRV targets: first for the answers, then for the additional
    // section, which is where a DNS-SD PTR response has its SRV records.
    additional.addAll(targets.addresses(records, additional));
    additional.addAll(targets.addresses(additional, additional));
    if (records.isEmpty()) {
      Record soa = authority.soa(question.name(), origin, catalog);
      return DnsResponse.negative(
          Rcode.NOERROR, soa, additional, new Source(origin, freshness, dependency));
    }
    // Like Consul and most other servers, include the NS record in an SOA response.
    List<Record> authorities = type == Type.SOA ? List.of(authority.ns(origin)) : List.of();
    // For ANY, the limit has already been applied to each type.
    int limit = type == Type.ANY ? Integer.MAX_VALUE : recordLimit;
    return DnsResponse.positive(
        records, set.weights(), limit, authorities, additional, targets.source(origin));
  }

  /**
   * Answers ANY with all RRsets over TCP, but with only one over UDP to limit amplification (RFC
   * 8482).
   */
  private List<Record> any(DnsQuestion question, NameRecords found) {
    List<Record> records = new ArrayList<>();
    for (int type : found.types()) {
      List<Record> all = found.of(type).withOneAlias(question.seed()).records();
      List<Record> more = all.subList(0, Math.min(all.size(), recordLimit));
      records.addAll(more);
      if (!more.isEmpty() && !question.overTcp()) {
        break;
      }
    }
    return records;
  }

  /** Returns whether answers vary by client, because each gets the instances nearest to it. */
  public boolean dependsOnClient() {
    return settings.near();
  }

  /** Identifies the client that sent a query. */
  public QuerySource source(DnsQuery query, CatalogSnapshot catalog) {
    return QuerySource.of(query, indexOf(catalog), node);
  }

  private SelectionContext context(DnsQuestion question) {
    QuerySource source = question.source();
    String caller = source.name().isEmpty() ? node : source.name();
    // Round-trip times are kept by member name, but the local node has another name in Consul.
    String member = source.isHere() ? local.name() : source.name();
    RoundTrips roundTrips =
        source.isMember() ? local.roundTripsFrom().apply(member) : RoundTrips.UNKNOWN;
    return SelectionContext.builder(Instant.ofEpochMilli(question.nowEpochMillis()))
        .caller(caller)
        .roundTrips(roundTrips)
        .build();
  }

  @SuppressWarnings("ReferenceEquality") // a snapshot is replaced only when it changes
  private CatalogIndex indexOf(CatalogSnapshot catalog) {
    CatalogIndex known = index;
    if (known == null || known.catalog() != catalog) {
      known = new CatalogIndex(catalog, known);
      index = known;
    }
    return known;
  }

  /**
   * Resolves CNAME targets (RFC 1034 section 4.3.2) and SRV targets (RFC 2782) and adds their
   * records to a response, because stub resolvers don't follow them. A CNAME chain may enter and
   * leave our zones. Each instance serves a single query.
   */
  private final class Targets {
    /**
     * The maximum number of host names to resolve for an SRV response. Clients look up the rest
     * themselves.
     */
    private static final int MAX_SERVERS = 100;

    /**
     * How long to cache a response that contains upstream records. Limited to one second because
     * their TTLs must count down.
     */
    private static final long RESOLVED_MILLIS = 1_000;

    private final DnsQuestion question;
    private final CatalogSnapshot catalog;

    private @Nullable CacheDependency dependency; // null if the response must not be cached
    private Freshness freshness;

    /**
     * Prepares to resolve a response's targets.
     *
     * @param dependency the cache dependency for the records collected so far
     * @param freshness the freshness of those records
     */
    Targets(
        DnsQuestion question,
        CatalogSnapshot catalog,
        @Nullable CacheDependency dependency,
        Freshness freshness) {
      this.question = question;
      this.catalog = catalog;
      this.dependency = dependency;
      this.freshness = freshness;
    }

    /** Describes all data that has been read so far. */
    Source source(Name origin) {
      return new Source(origin, freshness, dependency);
    }

    /**
     * Returns address records for any SRV targets that the additional section does not cover yet.
     *
     * @param servers the records to scan; non-SRV records are ignored
     */
    List<Record> addresses(List<Record> servers, List<Record> additional) {
      if (servers.stream().noneMatch(SRVRecord.class::isInstance)) {
        return List.of();
      }
      Set<Name> done = new HashSet<>(2 * additional.size());
      additional.stream().filter(Targets::isAddress).forEach(each -> done.add(each.getName()));
      List<Record> found = new ArrayList<>();
      int resolved = 0;
      for (Record each : servers) {
        if (each instanceof SRVRecord server
            && resolved < MAX_SERVERS
            && done.add(server.getTarget())) {
          resolved++;
          // Use the target as the owner even if it is an alias, since clients only match that name.
          for (int type : new int[] {Type.A, Type.AAAA}) {
            follow(server.getTarget(), type, Name.root).records().stream()
                .limit(HostRecords.MAX_RECORDS)
                .forEach(address -> found.add(address.withName(server.getTarget())));
          }
        }
      }
      return List.copyOf(found);
    }

    private static boolean isAddress(Record each) {
      return each.getType() == Type.A || each.getType() == Type.AAAA;
    }

    /** Follows the aliases from a name, which {@code from} has pointed to. */
    AliasChain follow(Name name, int type, Name from) {
      return follow(name, type, new HashSet<>(List.of(from)));
    }

    private AliasChain follow(Name name, int type, Set<Name> seen) {
      if (!seen.add(name) || seen.size() > HostRecords.MAX_ALIASES) {
        return AliasChain.UNRESOLVED;
      }
      Located own = locate(name, question, catalog);
      return own == null ? followUpstream(name, type, seen) : followInZone(name, own, type, seen);
    }

    private AliasChain followInZone(Name name, Located own, int type, Set<Name> seen) {
      NameRecords found = own.records();
      RecordSet set = found == null ? RecordSet.EMPTY : found.of(type);
      dependOn(found == null || set.hasSeveralAliases() ? null : found.dependency());
      freshness = freshness.and(own.freshness());
      if (own.isUnknown()) {
        return AliasChain.withoutRecords(Rcode.SERVFAIL, List.of());
      }
      CNAMERecord alias = set.withOneAlias(question.seed()).alias();
      if (alias != null) {
        return follow(alias.getTarget(), type, seen).after(List.of(alias));
      }
      if (set.records().isEmpty()) {
        Record soa = authority.soa(found == null ? own.origin() : name, own.origin(), catalog);
        return AliasChain.withoutRecords(
            found == null ? Rcode.NXDOMAIN : Rcode.NOERROR, List.of(soa));
      }
      return new AliasChain(List.of(), Rcode.NOERROR, set.records(), set.weights(), List.of());
    }

    /**
     * Takes a name's records from the upstream resolver. If its CNAME chain leads back into our
     * zones, which the resolver may not know, the chain continues there.
     */
    private AliasChain followUpstream(Name name, int type, Set<Name> seen) {
      // If the type differs from the question's, the records are only for the additional section.
      HostRecords found =
          type == question.type()
              ? question.hosts().find(name, type)
              : question.hosts().findOptional(name, type);
      if (found == null || found.isFailure()) {
        dependency = null;
        return AliasChain.UNRESOLVED;
      }
      long now = question.nowEpochMillis();
      dependOn(
          CacheDependency.until(Math.min(found.validUntilEpochMillis(), now + RESOLVED_MILLIS)));
      List<Record> aliases = found.withTtl(found.aliases(), now);
      if (found.records().isEmpty() && !found.aliases().isEmpty()) {
        Record last = found.aliases().getLast();
        Name target = ((CNAMERecord) last).getTarget();
        if (zoneOf(target) != null) {
          return follow(target, type, seen).after(aliases);
        }
      }
      return new AliasChain(
          aliases,
          found.rcode(),
          found.withTtl(found.records(), now),
          List.of(),
          found.withTtl(found.authority(), now));
    }

    private void dependOn(@Nullable CacheDependency more) {
      dependency = dependency == null || more == null ? null : dependency.and(more);
    }
  }
}
