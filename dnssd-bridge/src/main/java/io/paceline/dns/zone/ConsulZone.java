package io.paceline.dns.zone;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.RoundTrips;
import io.paceline.catalog.SelectionPolicy;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Transport;
import io.paceline.catalog.eligibility.SelectionContext;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.ResponseConfig;
import io.paceline.dns.config.TtlConfig;
import io.paceline.dns.records.CacheDependency;
import io.paceline.validation.Names;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/**
 * The zone with Consul's names: services, tags, nodes and addresses. What differs from Consul, and
 * which standard requires it, is listed in the tests' {@code ConsulDifference}. Immutable.
 */
final class ConsulZone implements Zone {
  private static final String ANY_TRANSPORT = "_tcp";

  /** Consul's SRV priority. Linked datacenters follow it in failover order. */
  private static final int LOCAL_PRIORITY = 1;

  private final Name origin;
  private final HostNames hosts;
  private final TtlConfig ttls;
  private final ResponseConfig settings;
  private final SelectionPolicy policy;

  ConsulZone(Name origin, DnsConfig config, HostNames hosts) {
    this.origin = origin;
    this.hosts = hosts;
    this.ttls = config.ttls();
    this.settings = config.responses();
    // Consul returns the instances of suspect members.
    this.policy =
        SelectedInstances.narrowed(
            config.selection().toBuilder().suspectsEjected(false).build(), settings);
  }

  @Override
  public Name origin() {
    return origin;
  }

  @Override
  public @Nullable NameRecords find(Lookup lookup) {
    ConsulName name = ConsulName.parse(lookup.labels());
    if (name == null) {
      return null;
    }
    if (hosts.isForeign(name, lookup) && !lookup.forwarded().isFederated(name.datacenter())) {
      lookup.dependOnSources();
      lookup.read().add(lookup.catalog().remotesFreshness());
      if (name.kind() == ConsulName.Kind.SERVICE
          && !lookup.catalog().remotesFreshness().isCurrent()) {
        service(name, lookup); // waits for the datacenter and its response
      }
      return null;
    }
    return switch (name.kind()) {
      case SERVICE -> service(name, lookup);
      case SERVICE_IMPLIED -> impliedService(name, lookup);
      case QUERY -> preparedQuery(name, lookup);
      case NODE -> hosts.node(name, lookup);
      case ADDRESS -> hosts.address(name, lookup);
      case DATACENTER -> NameRecords.NONE;
    };
  }

  private @Nullable NameRecords service(ConsulName name, Lookup lookup) {
    List<String> labels = name.labels();
    if (labels.isEmpty()) {
      return NameRecords.NONE;
    }
    if (name.isUnderscored()) {
      return underscored(name, lookup);
    }
    int last = labels.size() - 1;
    String tag = String.join(".", labels.subList(0, last));
    NameRecords found = tagged(name, lookup, labels.get(last), tag);
    boolean aboveUnderscored = last == 0 && Names.equal(labels.get(0), ANY_TRANSPORT);
    return found == null && aboveUnderscored ? NameRecords.NONE : found;
  }

  /**
   * {@code _web._tcp.consul}: has only SRV and TXT records, and exists for every type (RFC 2308).
   */
  private @Nullable NameRecords impliedService(ConsulName name, Lookup lookup) {
    if (name.isUnderscored()) {
      NameRecords found = underscored(name, lookup);
      return found == null ? null : new WithoutAddresses(found);
    }
    boolean above = name.labels().size() == 1 && Names.equal(name.labels().get(0), "_tcp");
    return above ? NameRecords.NONE : null;
  }

  private @Nullable NameRecords preparedQuery(ConsulName name, Lookup lookup) {
    if (!lookup.forwarded().isAvailable()) {
      return null;
    }
    List<String> labels = name.labels();
    if (labels.isEmpty() || (labels.size() == 1 && Names.equal(labels.get(0), ANY_TRANSPORT))) {
      return NameRecords.NONE;
    }
    String query = name.isUnderscored() ? labels.get(0).substring(1) : String.join(".", labels);
    String datacenter = hosts.isLocal(name.datacenter()) ? "" : name.datacenter();
    return lookup
        .forwarded()
        .preparedQuery(datacenter, query)
        .map(result -> forwardedRecords(lookup, result.entries(), result.ttl()))
        .orElse(null);
  }

  /**
   * Returns the records of a forwarded lookup. They are not cached, because no snapshot shows when
   * they change.
   */
  private @Nullable ServiceRecords forwardedRecords(
      Lookup lookup, List<ServiceEntry> entries, Optional<Duration> ownTtl) {
    SelectionContext context = lookup.context().toBuilder().roundTrips(RoundTrips.UNKNOWN).build();
    SelectedInstances selected = SelectedInstances.of(entries, policy, context);
    if (selected.isEmpty()) {
      return null;
    }
    Duration ttl = ownTtl.orElse(ttls.service(entries.get(0).instance().service()));
    long seconds = Math.max(0, Math.min(ttl.toSeconds(), Integer.MAX_VALUE));
    return new ServiceRecords(lookup, selected, LOCAL_PRIORITY, hosts, settings, seconds, null);
  }

  /** RFC 2782: {@code _tcp} takes all instances, {@code _udp} those by UDP, others are tags. */
  private @Nullable NameRecords underscored(ConsulName name, Lookup lookup) {
    String service = name.labels().get(0).substring(1);
    String tag = name.labels().get(1).substring(1);
    if (Names.equal(tag, Transport.TCP.label())) {
      return select(name, lookup, service, entry -> true);
    }
    Predicate<ServiceEntry> wanted = entry -> hasTag(entry, tag);
    if (Names.equal(tag, Transport.UDP.label())) {
      wanted = wanted.or(entry -> entry.instance().transport() == Transport.UDP);
    }
    return select(name, lookup, service, wanted);
  }

  private @Nullable NameRecords tagged(ConsulName name, Lookup lookup, String service, String tag) {
    if (tag.isEmpty()) {
      return select(name, lookup, service, entry -> true);
    }
    NameRecords found = select(name, lookup, service, entry -> hasTag(entry, tag));
    if (found != null) {
      return found;
    }
    // below b.web.service lies a.b.web.service, if a tag "a.b" exists
    boolean above = select(name, lookup, service, entry -> hasTagBelow(entry, tag)) != null;
    return lookup.withoutRecords(above);
  }

  private @Nullable ServiceRecords select(
      ConsulName name, Lookup lookup, String service, Predicate<ServiceEntry> wanted) {
    if (hosts.isForeign(name, lookup) && lookup.forwarded().isFederated(name.datacenter())) {
      List<ServiceEntry> all = lookup.forwarded().service(name.datacenter(), service);
      return forwardedRecords(lookup, all.stream().filter(wanted).toList(), Optional.empty());
    }
    CatalogSnapshot catalog = lookup.catalog();
    RemoteDatacenter remote = hosts.linked(name, lookup);
    List<ServiceEntry> entries = List.of();
    if (!hosts.isDatacenter(name.datacenter(), lookup.index())) {
      lookup.loads().start(service, true);
    } else {
      entries =
          lookup
              .service(service)
              .select(wanted.and(entry -> hosts.isIn(entry.node(), name.datacenter())));
    }
    boolean failsOver = name.datacenter().isEmpty();
    if (failsOver) {
      lookup.loads().start(service, !Failover.staysLocal(entries));
      Predicate<ServiceEntry> usable = wanted.and(ServiceFilter.atLeast(policy.worstHealth()));
      remote = Failover.target(entries, catalog.failoverOrder(service), service, usable);
    }
    SelectionContext context = lookup.context();
    int priority = LOCAL_PRIORITY;
    if (remote != null) {
      ServiceView imported = remote.catalog().service(service);
      lookup.read().add(imported.freshness());
      entries = imported.select(wanted);
      context = context.toBuilder().roundTrips(RoundTrips.UNKNOWN).build();
      priority += 1 + catalog.remotes().indexOf(remote);
    }
    SelectedInstances selected = SelectedInstances.of(entries, policy, context);
    if (selected.isEmpty()) {
      if (failsOver) {
        lookup.read().add(catalog.freshness(service));
      }
      return null;
    }
    long ttl = ttls.service(service).toSeconds();
    var dependency = CacheDependency.ofService(catalog, service, selected.validUntilEpochMillis());
    return new ServiceRecords(lookup, selected, priority, hosts, settings, ttl, dependency);
  }

  private static boolean hasTag(ServiceEntry entry, String tag) {
    for (String each : entry.instance().tags()) {
      if (Names.equal(each, tag)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasTagBelow(ServiceEntry entry, String tag) {
    String suffix = "." + Names.lowerCase(tag);
    return entry.instance().tags().stream()
        .anyMatch(each -> Names.lowerCase(each).endsWith(suffix));
  }

  /** The SRV and TXT records of a name, without its other records. */
  private record WithoutAddresses(NameRecords all) implements NameRecords {
    @Override
    public RecordSet of(int type) {
      return type == Type.SRV || type == Type.TXT ? all.of(type) : RecordSet.EMPTY;
    }

    @Override
    public List<Integer> types() {
      return List.of(Type.SRV, Type.TXT);
    }

    @Override
    public @Nullable CacheDependency dependency() {
      return all.dependency();
    }
  }
}
