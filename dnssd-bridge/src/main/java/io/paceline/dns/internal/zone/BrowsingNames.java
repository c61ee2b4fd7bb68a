package io.paceline.dns.internal.zone;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.eligibility.SelectionPolicy;
import io.paceline.catalog.internal.snapshot.UnreachableServices;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.records.CacheDependency;
import io.paceline.dns.internal.records.InstanceTxt;
import io.paceline.dns.internal.records.Labels;
import io.paceline.dns.internal.records.ServiceType;
import io.paceline.dns.internal.records.SrvRecords;
import io.paceline.dns.internal.zone.Zone.Lookup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * Resolves DNS-SD names (RFC 6763) under a domain: service types, instances, subtypes and domain
 * enumeration. Immutable.
 */
final class BrowsingNames {
  private static final String DNS_SD = "_dns-sd";
  private static final String SUBTYPE = "_sub";

  private final HostNames hosts;
  private final DnsConfig config;
  private final SelectionPolicy policy;

  BrowsingNames(HostNames hosts, DnsConfig config, SelectionPolicy policy) {
    this.hosts = hosts;
    this.config = config;
    this.policy = policy;
  }

  /**
   * The domain being browsed. Implementations must tell the lookup how fresh the data they read is.
   */
  interface Domain {
    /** Returns the domain name, preserving the case used in the query. */
    Name name();

    MatchingInstances instances(String service);

    NamedInstances names(String service);

    Stream<ServiceEntry> allInstances();

    /** Returns whether the domain stands for the local datacenter. */
    default boolean isLocal() {
      return true;
    }
  }

  /** Returns whether the last label is {@code _tcp} or {@code _udp}, as in all DNS-SD names. */
  static boolean endsInTransport(List<String> labels) {
    String last = labels.getLast();
    return Names.equal(last, "_tcp") || Names.equal(last, "_udp");
  }

  /** Returns whether the labels are a service type, such as {@code _web._tcp}. */
  static boolean isServiceType(List<String> labels) {
    return labels.size() == 2
        && !isMeta(labels)
        && ServiceType.parse(labels.get(0), labels.get(1)) != null;
  }

  private static boolean isMeta(List<String> labels) {
    int size = labels.size();
    return Names.equal(labels.get(size - 2), DNS_SD) && Names.equal(labels.get(size - 1), "_udp");
  }

  /**
   * Returns the records for a name, or null if it does not exist. The name must satisfy {@link
   * #endsInTransport}.
   */
  @Nullable NameRecords find(Domain domain, Lookup lookup) {
    List<String> labels = Labels.before(lookup.name(), domain.name());
    int size = labels.size();
    if (size == 1) {
      return NameRecords.NONE;
    }
    if (isMeta(labels)) {
      return size > 3 ? null : meta(size == 2 ? "" : labels.getFirst(), domain, lookup);
    }
    ServiceType type = ServiceType.parse(labels.get(size - 2), labels.get(size - 1));
    return type == null ? null : service(labels, type, domain, lookup);
  }

  /** Resolves {@code _dns-sd._udp} names, which list types (section 9) and domains (section 11). */
  private @Nullable NameRecords meta(String label, Domain domain, Lookup lookup) {
    return switch (Names.lowerCase(label)) {
      case "" -> NameRecords.NONE;
      case "_services" -> types(domain, lookup);
      case "b", "db", "lb" ->
          new PointerRecords(List.of(pointer(lookup.name(), 0, domain.name())), null);
      default -> null;
    };
  }

  private @Nullable NameRecords types(Domain domain, Lookup lookup) {
    // Loading all instances from Consul would start a watch of its whole catalog.
    boolean isForwarded = lookup.forwarded().isAvailable();
    if (isForwarded && !domain.isLocal()) {
      return NameRecords.NONE;
    }
    Freshness omitted = UnreachableServices.freshness(lookup.catalog());
    if (!omitted.isCurrent()) {
      // A browser would drop the missing types. We cannot list them without their transports.
      lookup.read().add(omitted);
      return null;
    }
    List<ServiceType> types = isForwarded ? lookup.forwarded().serviceTypes() : typesIn(domain);
    CacheDependency dependency = isForwarded ? null : CacheDependency.of(lookup.catalog());
    Map<Name, Record> pointers = new LinkedHashMap<>(); // DNS names are case-insensitive
    for (ServiceType type : types) {
      Name name = type.in(domain.name());
      if (name != null) {
        pointers.putIfAbsent(
            name, pointer(lookup.name(), config.serviceTtl(type.service()).toSeconds(), name));
      }
    }
    return pointers.isEmpty() && !lookup.read().freshness().isCurrent()
        ? null
        : new PointerRecords(List.copyOf(pointers.values()), dependency);
  }

  private List<ServiceType> typesIn(Domain domain) {
    return domain
        .allInstances()
        .filter(entry -> isListed(entry, entry.instance().transport()))
        .map(entry -> new ServiceType(entry.instance().service(), entry.instance().transport()))
        .distinct()
        .toList();
  }

  private boolean isListed(ServiceEntry entry, Transport transport) {
    return entry.instance().transport() == transport
        && entry.instance().health().compareTo(policy.worstHealth()) <= 0;
  }

  private @Nullable NameRecords service(
      List<String> labels, ServiceType type, Domain domain, Lookup lookup) {
    return switch (labels.size()) {
      case 2 -> pointers(type, domain, lookup, _ -> true);
      case 3 -> instance(labels.get(0), type, domain, lookup);
      case 4 ->
          Names.equal(labels.get(1), SUBTYPE)
              ? pointers(type, domain, lookup, entry -> hasSubtype(entry, labels.get(0)))
              : null;
      default -> null;
    };
  }

  /**
   * Returns PTR records for the selected instances. Other instances can still be resolved by name.
   */
  private @Nullable NameRecords pointers(
      ServiceType type, Domain domain, Lookup lookup, Predicate<ServiceEntry> wanted) {
    MatchingInstances candidates = domain.instances(type.service());
    List<ServiceEntry> all =
        candidates.entries().stream()
            .filter(e -> e.instance().transport() == type.transport() && wanted.test(e))
            .toList();
    SelectedInstances selected = SelectedInstances.of(all, policy, candidates.context());
    if (selected.isEmpty()) {
      boolean above = all.stream().anyMatch(e -> isListed(e, type.transport()));
      return lookup.withoutRecords(above);
    }
    NamedInstances names = domain.names(type.service());
    Name parent = type.in(domain.name());
    List<InstanceRecords> instances = new ArrayList<>();
    List<Record> pointers = new ArrayList<>();
    List<Integer> weights = new ArrayList<>();
    for (int i = 0; i < selected.entries().size(); i++) {
      ServiceEntry entry = selected.entries().get(i);
      String label = names.labelOf(entry);
      Name name = label == null ? null : Labels.prepend(label, parent);
      if (name != null && isListed(entry, type.transport())) {
        InstanceRecords instance = records(name, entry, names, lookup);
        instances.add(instance);
        pointers.add(pointer(lookup.name(), instance.ttl(), instance.owner()));
        weights.add(selected.weights().get(i));
      }
    }
    CacheDependency dependency = candidates.dependencyOf(selected);
    return pointers.isEmpty()
        ? null
        : new PointerRecords(new RecordSet(pointers, weights, additional(instances)), dependency);
  }

  private InstanceRecords records(
      Name owner, ServiceEntry entry, NamedInstances names, Lookup lookup) {
    long ttl = config.serviceTtl(entry.instance().service()).toSeconds();
    return new InstanceRecords(
        owner, lookup, entry, ttl, config.txtKeys(), hosts, names.dependency());
  }

  /** Returns each instance's SRV and TXT records, then the target addresses (section 12.1). */
  private static List<Record> additional(List<InstanceRecords> instances) {
    Set<Record> records = new LinkedHashSet<>();
    instances.forEach(i -> records.addAll(i.srv()));
    instances.forEach(i -> records.add(i.txt()));
    instances.forEach(i -> records.addAll(i.addresses()));
    return List.copyOf(records);
  }

  private @Nullable NameRecords instance(
      String label, ServiceType type, Domain domain, Lookup lookup) {
    NamedInstances names = domain.names(type.service());
    ServiceEntry entry = names.find(label, type.transport());
    if (entry != null && isListed(entry, type.transport())) {
      return records(lookup.name(), entry, names, lookup);
    }
    boolean aboveSubtypes =
        Names.equal(label, SUBTYPE)
            && domain.instances(type.service()).entries().stream()
                .anyMatch(e -> isListed(e, type.transport()) && !e.instance().tags().isEmpty());
    return aboveSubtypes ? NameRecords.NONE : null;
  }

  /**
   * Returns whether a tag matches a subtype, whose leading underscore is optional (section 7.1).
   */
  private static boolean hasSubtype(ServiceEntry entry, String label) {
    String tag = label.startsWith("_") ? label.substring(1) : label;
    return entry.instance().tags().stream()
        .anyMatch(each -> Names.equal(each, tag) || Names.equal(each, label));
  }

  private static Record pointer(Name owner, long ttl, Name target) {
    return new PTRRecord(owner, DClass.IN, ttl, target);
  }

  /**
   * The SRV and TXT records for a service instance (RFC 6763 sections 5 and 6).
   *
   * @param owner the instance name
   * @param lookup provides the domain for the SRV target
   * @param entry the instance
   * @param ttl the TTL in seconds
   * @param hosts generates the target name
   * @param dependency the cache dependency on the service view
   */
  private record InstanceRecords(
      Name owner,
      Lookup lookup,
      ServiceEntry entry,
      long ttl,
      List<String> txtKeys,
      HostNames hosts,
      @Nullable CacheDependency dependency)
      implements NameRecords {

    @Override
    public RecordSet of(int type) {
      return switch (type) {
        case Type.SRV -> RecordSet.of(srv(), addresses());
        case Type.TXT -> RecordSet.of(List.of(txt()));
        default -> RecordSet.EMPTY;
      };
    }

    @Override
    public List<Integer> types() {
      return List.of(Type.SRV, Type.TXT);
    }

    /** Returns the SRV record, or an empty list if the instance has no valid target name. */
    List<Record> srv() {
      Name target = hosts.target(entry, lookup);
      return target == null ? List.of() : List.of(SrvRecords.of(owner, ttl, entry, target));
    }

    Record txt() {
      return InstanceTxt.of(owner, ttl, lookup.txtMeta(entry, txtKeys), InstanceTxt.MAX_BYTES);
    }

    List<Record> addresses() {
      Name target = hosts.target(entry, lookup);
      return target == null ? List.of() : hosts.addresses(target, entry, lookup);
    }
  }
}
