package io.paceline.dns.zone;

import io.paceline.catalog.ServiceEntry;
import io.paceline.dns.records.UpdateMeta;
import io.paceline.dns.zone.ConsulName.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/**
 * The addresses that DNS updates have sent for a name in a browsing domain.
 *
 * <p>Any key may use any free name. So if instances disagree about the addresses, the name has
 * none, and their SRV records point at {@code addr} names instead: no key can redirect the clients
 * of another service (ADR 47).
 */
public record SentHostRecords(List<Record> addresses) implements NameRecords {
  /**
   * Returns whether a name is free for updates, because it cannot be one of the zone's own names.
   */
  public static boolean isFree(List<String> labels) {
    ConsulName name = ConsulName.parse(labels);
    return !labels.isEmpty()
        && !labels.get(labels.size() - 1).startsWith("_")
        && (name == null || (name.kind() != Kind.NODE && name.kind() != Kind.ADDRESS));
  }

  /** Returns the records of a name, or null if no update has used it. */
  static @Nullable SentHostRecords find(Name host, CatalogIndex index) {
    List<Record> agreed = null;
    for (ServiceEntry entry : index.instancesAtHost(host)) {
      List<Record> sent = UpdateMeta.addresses(host, entry.instance());
      if (agreed == null) {
        agreed = sent;
      } else if (!agreed.equals(sent)) { // which ignores the TTLs
        return new SentHostRecords(List.of());
      }
    }
    return agreed == null ? null : new SentHostRecords(agreed);
  }

  @Override
  public RecordSet of(int type) {
    return RecordSet.of(addresses.stream().filter(record -> record.getType() == type).toList());
  }

  @Override
  public List<Integer> types() {
    return addresses.stream().map(Record::getType).toList();
  }
}
