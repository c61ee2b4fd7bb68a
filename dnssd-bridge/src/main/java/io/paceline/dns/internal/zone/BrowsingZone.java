package io.paceline.dns.internal.zone;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.records.CacheDependency;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/** A zone that contains only DNS-SD names (RFC 6763) and their SRV targets. Immutable. */
final class BrowsingZone implements Zone {
  private final Name origin;
  private final HostNames hosts;
  private final BrowsingNames browsing;

  BrowsingZone(Name origin, DnsConfig config, HostNames hosts) {
    this.origin = origin;
    this.hosts = hosts;
    this.browsing = new BrowsingNames(hosts, config, DnsResponder.selection(config));
  }

  @Override
  public Name origin() {
    return origin;
  }

  @Override
  public @Nullable NameRecords find(Lookup lookup) {
    return BrowsingNames.endsInTransport(lookup.labels())
        ? browsing.find(new LocalCatalog(lookup), lookup)
        : host(lookup);
  }

  private @Nullable NameRecords host(Lookup lookup) {
    ConsulName name = ConsulName.parse(lookup.labels());
    if (name == null) {
      return null;
    }
    if (!hosts.isDatacenter(name.datacenter(), lookup.index())) {
      // This negative answer depends on the sources being current, since an undiscovered member may
      // be in that datacenter.
      lookup.dependOnSources();
      return null;
    }
    return switch (name.kind()) {
      case NODE -> hosts.node(name, lookup);
      case ADDRESS -> hosts.address(name, lookup);
      case DATACENTER -> NameRecords.NONE;
      case SERVICE, SERVICE_IMPLIED, QUERY -> null;
    };
  }

  private record LocalCatalog(Lookup lookup) implements BrowsingNames.Domain {
    @Override
    public Name name() {
      return lookup.origin();
    }

    @Override
    public Candidates instances(String service) {
      ServiceView view = lookup.service(service);
      return new Candidates(view.entries(), lookup.context(), CacheDependency.of(view));
    }

    @Override
    public Stream<ServiceEntry> allInstances() {
      lookup.dependOnLists();
      return lookup.catalog().services().stream().flatMap(view -> view.entries().stream());
    }
  }
}
