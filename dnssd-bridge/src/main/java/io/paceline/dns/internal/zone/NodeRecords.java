package io.paceline.dns.internal.zone;

import io.paceline.catalog.NodeEntry;
import io.paceline.dns.internal.records.CacheDependency;
import io.paceline.dns.internal.records.IpAddress;
import io.paceline.dns.internal.records.TxtFilter;
import io.paceline.dns.internal.records.TxtRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * A node's address or CNAME record, plus TXT records for its metadata.
 *
 * @param dependency the catalog data that the records depend on
 */
record NodeRecords(
    Name owner, NodeEntry node, long ttl, TxtFilter txtFilter, @Nullable CacheDependency dependency)
    implements NameRecords {
  @Override
  public RecordSet of(int type) {
    return switch (type) {
      case Type.A, Type.AAAA, Type.CNAME -> RecordSet.of(addressOrAlias(type));
      case Type.TXT -> RecordSet.of(TxtRecords.of(owner, ttl, txtFilter.metaOf(node)));
      default -> RecordSet.EMPTY;
    };
  }

  private List<Record> addressOrAlias(int type) {
    if (IpAddress.parse(node.address()) == null) {
      return AddressRecords.of(owner, node.address(), ttl);
    }
    IpAddress ip = type == Type.CNAME ? null : DualStack.address(node, type);
    return ip == null ? List.of() : List.of(ip.record(owner, ttl));
  }

  @Override
  public List<Integer> types() {
    boolean alias = IpAddress.parse(node.address()) == null;
    return alias ? List.of(Type.CNAME, Type.TXT) : List.of(Type.A, Type.AAAA, Type.TXT);
  }
}
