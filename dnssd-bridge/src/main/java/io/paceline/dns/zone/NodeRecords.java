package io.paceline.dns.zone;

import io.paceline.catalog.NodeEntry;
import io.paceline.dns.records.CacheDependency;
import io.paceline.dns.records.IpAddress;
import io.paceline.dns.records.TxtRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * The records of a node: its address or alias, and its meta as TXT.
 *
 * @param dependency the catalog data that the node is from
 */
record NodeRecords(Name owner, NodeEntry node, long ttl, @Nullable CacheDependency dependency)
    implements NameRecords {
  @Override
  public RecordSet of(int type) {
    return switch (type) {
      case Type.A, Type.AAAA -> RecordSet.of(addressOrAlias(type), meta());
      case Type.CNAME -> RecordSet.of(addressOrAlias(type));
      case Type.TXT -> RecordSet.of(meta());
      default -> RecordSet.EMPTY;
    };
  }

  private List<Record> addressOrAlias(int type) {
    return AddressRecords.of(owner, node.address(), ttl).stream()
        .filter(r -> r.getType() == type || r.getType() == Type.CNAME)
        .toList();
  }

  private List<Record> meta() {
    return TxtRecords.of(owner, ttl, node.meta());
  }

  @Override
  public List<Integer> types() {
    IpAddress ip = IpAddress.parse(node.address());
    return List.of(ip == null ? Type.CNAME : ip.type(), Type.TXT);
  }
}
