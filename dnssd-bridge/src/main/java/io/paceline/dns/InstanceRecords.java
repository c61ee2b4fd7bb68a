package io.paceline.dns;

import io.paceline.catalog.ServiceEntry;
import io.paceline.dns.records.SrvRecords;
import io.paceline.dns.records.TxtRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * The records of a service instance name: where it listens and its attributes (RFC 6763 sections 5
 * and 6).
 *
 * @param owner the instance name
 * @param origin the domain that its target is named in
 * @param entry the instance
 * @param ttl in seconds
 * @param hosts names the target
 * @param dependency the service's view
 */
record InstanceRecords(
    Name owner,
    Name origin,
    ServiceEntry entry,
    long ttl,
    HostNames hosts,
    CacheDependency dependency)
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

  /** The same in the letter case of a question. */
  InstanceRecords ownedBy(Name queryName) {
    return new InstanceRecords(queryName, origin, entry, ttl, hosts, dependency);
  }

  /** None where no legal name leads to it. */
  List<Record> srv() {
    Name target = target();
    return target == null ? List.of() : List.of(SrvRecords.of(owner, ttl, entry, target));
  }

  Record txt() {
    return TxtRecords.of(owner, ttl, entry.instance().attributes());
  }

  List<Record> addresses() {
    Name target = target();
    return target == null ? List.of() : hosts.addresses(target, entry);
  }

  private @Nullable Name target() {
    return hosts.target(entry, origin, true);
  }
}
