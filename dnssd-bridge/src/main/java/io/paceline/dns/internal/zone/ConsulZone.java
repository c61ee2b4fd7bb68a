package io.paceline.dns.internal.zone;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.catalog.internal.eligibility.SelectionPolicy;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.records.CacheDependency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/**
 * The zone for Consul-style names: services, tags, nodes and addresses. Any domain that serves SRV
 * records for service types also supports DNS-SD browsing (RFC 6763). The {@code ConsulDifference}
 * test class lists every deviation from Consul, along with the standard that requires it.
 * Thread-safe.
 */
final class ConsulZone implements Zone {
  /** As in Consul, this label matches all instances, whichever transport they use. */
  private static final String ANY_TRANSPORT = "_tcp";

  /** The instances that the label {@code _udp} matches, which is also an ordinary tag. */
  static final Predicate<ServiceEntry> UDP =
      ServiceFilter.tag(Transport.UDP.label())
          .or(entry -> entry.instance().transport() == Transport.UDP);

  private final Name origin;
  private final HostNames hosts;
  private final DnsConfig settings;
  private final SelectionPolicy policy;
  private final BrowsingNames browsing;
  private final NamedInstances.PerView names = new NamedInstances.PerView();

  ConsulZone(Name origin, DnsConfig config, HostNames hosts) {
    this.origin = origin;
    this.hosts = hosts;
    this.settings = config;
    this.policy = selection(config);
    this.browsing = new BrowsingNames(hosts, config, policy);
  }

  /** Returns the policy that decides which instances are returned. */
  static SelectionPolicy selection(DnsConfig config) {
    SelectionPolicy.Builder policy = SelectionPolicy.builder();
    if (config.near()) {
      policy.locality(SelectionPolicy.Locality.SHORTEST_ROUND_TRIP);
    }
    if (config.onlyPassing()) {
      policy.worstHealth(HealthStatus.PASSING);
    }
    return policy.build();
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
    if (BrowsingNames.endsInTransport(labels)) {
      return browsable(name, lookup);
    }
    if (name.isUnderscored()) {
      return underscored(name, lookup);
    }
    int last = labels.size() - 1;
    String tag = String.join(".", labels.subList(0, last));
    return tagged(name, lookup, labels.get(last), tag);
  }

  /** Resolves names like {@code _web._tcp.consul}. */
  private @Nullable NameRecords impliedService(ConsulName name, Lookup lookup) {
    boolean valid = name.isUnderscored() || BrowsingNames.endsInTransport(name.labels());
    return valid ? service(name, lookup) : null;
  }

  /** Resolves a DNS-SD name. A service type such as {@code _web._tcp} is also a Consul name. */
  private @Nullable NameRecords browsable(ConsulName name, Lookup lookup) {
    var domain = new ServiceDomain(name, lookup);
    if (!BrowsingNames.isServiceType(name.labels())) {
      return browsing.find(domain, lookup);
    }
    NameRecords found = underscored(name, lookup);
    Supplier<@Nullable NameRecords> pointers = () -> browsing.find(domain, lookup);
    // Even if no instance is selected, the name exists while there are names below it (RFC 8020).
    return found == null ? pointers.get() : new WithPointers(found, pointers);
  }

  private @Nullable NameRecords preparedQuery(ConsulName name, Lookup lookup) {
    if (!lookup.forwarded().isAvailable()) {
      return null;
    }
    List<String> labels = name.labels();
    if (labels.isEmpty() || (labels.size() == 1 && Names.equal(labels.getFirst(), ANY_TRANSPORT))) {
      return NameRecords.NONE;
    }
    String query = name.isUnderscored() ? labels.getFirst().substring(1) : String.join(".", labels);
    String datacenter = hosts.isLocal(name.datacenter()) ? "" : name.datacenter();
    return lookup
        .forwarded()
        .preparedQuery(datacenter, query)
        .map(result -> records(lookup, forwarded(lookup, result.entries()), result.ttl()))
        .map(found -> name.isUnderscored() ? withoutAddresses(found) : found)
        .orElse(null);
  }

  /**
   * Wraps the result of a lookup that the catalog's source forwarded to Consul. It is not cached,
   * because the catalog cannot tell when the result changes.
   */
  private static MatchingInstances forwarded(Lookup lookup, List<ServiceEntry> entries) {
    SelectionContext context = lookup.context().toBuilder().roundTrips(RoundTrips.UNKNOWN).build();
    return new MatchingInstances(entries, context, null);
  }

  private @Nullable ServiceRecords records(
      Lookup lookup, MatchingInstances candidates, Optional<Duration> ownTtl) {
    List<ServiceEntry> entries = candidates.entries();
    SelectedInstances selected = SelectedInstances.of(entries, policy, candidates.context());
    if (selected.isEmpty()) {
      return null;
    }
    Duration ttl = ownTtl.orElse(settings.serviceTtl(entries.getFirst().instance().service()));
    long seconds = Math.clamp(ttl.toSeconds(), 0, Integer.MAX_VALUE);
    return new ServiceRecords(
        lookup,
        selected.entries(),
        selected.weights(),
        hosts,
        settings,
        seconds,
        candidates.dependencyOf(selected));
  }

  /**
   * Resolves RFC 2782 names. {@code _tcp} matches all instances, and {@code _udp} matches UDP
   * instances. Any other label is treated as a tag.
   */
  private @Nullable NameRecords underscored(ConsulName name, Lookup lookup) {
    String service = name.labels().get(0).substring(1);
    String tag = name.labels().get(1).substring(1);
    if (Names.equal(tag, Transport.TCP.label())) {
      return withoutAddresses(select(name, lookup, service, _ -> true));
    }
    Predicate<ServiceEntry> wanted =
        Names.equal(tag, Transport.UDP.label()) ? UDP : ServiceFilter.tag(tag);
    return withoutAddresses(select(name, lookup, service, wanted));
  }

  /**
   * Hides the addresses of an underscored name. Instances at host names would give it a CNAME,
   * which a resolver would then follow for SRV queries too (RFC 2181 section 10.1).
   */
  private static @Nullable NameRecords withoutAddresses(@Nullable NameRecords found) {
    return found == null ? null : new WithoutAddresses(found);
  }

  private @Nullable NameRecords tagged(ConsulName name, Lookup lookup, String service, String tag) {
    if (tag.isEmpty()) {
      return select(name, lookup, service, _ -> true);
    }
    NameRecords found = select(name, lookup, service, ServiceFilter.tag(tag));
    if (found != null) {
      return found;
    }
    // If there is a tag "a.b", then b.web.service exists as the parent of a.b.web.service.
    boolean above = select(name, lookup, service, entry -> hasTagBelow(entry, tag)) != null;
    return lookup.withoutRecords(above);
  }

  private @Nullable ServiceRecords select(
      ConsulName name, Lookup lookup, String service, Predicate<ServiceEntry> wanted) {
    return records(lookup, candidates(name, lookup, service, wanted), Optional.empty());
  }

  /** Returns the matching instances in the queried datacenter. */
  private MatchingInstances candidates(
      ConsulName name, Lookup lookup, String service, Predicate<ServiceEntry> wanted) {
    if (hosts.isForeign(name, lookup)) {
      List<ServiceEntry> all = lookup.forwarded().service(name.datacenter(), service);
      return forwarded(lookup, all.stream().filter(wanted).toList());
    }
    ServiceView view = lookup.service(service);
    List<ServiceEntry> entries =
        view.select(wanted.and(entry -> hosts.isIn(entry.node(), name.datacenter())));
    return new MatchingInstances(entries, lookup.context(), CacheDependency.of(view));
  }

  private static boolean hasTagBelow(ServiceEntry entry, String tag) {
    String suffix = "." + Names.lowerCase(tag);
    return entry.instance().tags().stream()
        .anyMatch(each -> Names.lowerCase(each).endsWith(suffix));
  }

  /**
   * A browsable domain such as {@code service.dc1.consul}. Browsing returns the same instances as
   * an SRV query.
   */
  private final class ServiceDomain implements BrowsingNames.Domain {
    private final ConsulName queried;
    private final Lookup lookup;

    ServiceDomain(ConsulName queried, Lookup lookup) {
      this.queried = queried;
      this.lookup = lookup;
    }

    @Override
    public Name name() {
      return new Name(lookup.name(), queried.labels().size());
    }

    @Override
    public MatchingInstances instances(String service) {
      return candidates(queried, lookup, service, _ -> true);
    }

    @Override
    public NamedInstances names(String service) {
      return hosts.isForeign(queried, lookup)
          ? new NamedInstances(instances(service))
          : names.get(lookup.service(service), queried.datacenter(), () -> instances(service));
    }

    @Override
    public boolean isLocal() {
      return hosts.isLocal(queried.datacenter());
    }

    @Override
    public Stream<ServiceEntry> allInstances() {
      lookup.dependOnLists();
      return lookup.catalog().services().stream()
          .flatMap(view -> view.entries().stream())
          .filter(entry -> hosts.isIn(entry.node(), queried.datacenter()));
    }
  }

  /** The Consul-style records for a service type, plus PTR records for the same instances. */
  private record WithPointers(NameRecords service, Supplier<@Nullable NameRecords> pointers)
      implements NameRecords {
    @Override
    public RecordSet of(int type) {
      NameRecords records = type == Type.PTR ? pointers.get() : service;
      return records == null ? RecordSet.EMPTY : records.of(type);
    }

    @Override
    public List<Integer> types() {
      return Stream.concat(service.types().stream(), Stream.of(Type.PTR)).toList();
    }

    @Override
    public @Nullable CacheDependency dependency() {
      return service.dependency();
    }
  }

  /** A view of a name's records that hides address and CNAME records. */
  private record WithoutAddresses(NameRecords all) implements NameRecords {
    private static final List<Integer> TYPES = List.of(Type.SRV, Type.TXT);

    @Override
    public RecordSet of(int type) {
      return TYPES.contains(type) ? all.of(type) : RecordSet.EMPTY;
    }

    @Override
    public List<Integer> types() {
      return TYPES;
    }

    @Override
    public @Nullable CacheDependency dependency() {
      return all.dependency();
    }
  }
}
