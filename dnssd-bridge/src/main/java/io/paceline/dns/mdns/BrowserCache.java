package io.paceline.dns.mdns;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import javax.jmdns.impl.DNSCache;
import javax.jmdns.impl.DNSEntry;
import javax.jmdns.impl.DNSRecord;
import org.jspecify.annotations.Nullable;

/**
 * JmDNS's cache, restricted to a limited number of records of the browsed types and of their hosts.
 * Thread-safe.
 */
@SuppressWarnings("serial") // JmDNS's cache is a map, but is never serialized
final class BrowserCache extends DNSCache {
  /** The limit on records, which allows eight for each instance. */
  static final int RECORDS_MAX = 8 * Browser.INSTANCES_MAX;

  private final List<String> types;
  private final Set<String> hosts = new HashSet<>();
  private int records;
  private long rejected;

  /** Creates a cache for the given types, such as {@code _ipp._tcp.local.} */
  BrowserCache(List<String> types) {
    this.types = types;
  }

  /** The record's name in lower case. JmDNS's own key drops underscores and dots of a label. */
  static String nameOf(DNSEntry record) {
    return record.getName().toLowerCase(Locale.ROOT);
  }

  /** Returns the target of an SRV record in lower case. */
  static String hostOf(DNSRecord service) {
    return service.getServiceInfo().getServer().toLowerCase(Locale.ROOT);
  }

  /**
   * Finds a record by its data too. JmDNS ignores the data, and would apply the goodbye for one
   * address to another.
   */
  @Override
  public @Nullable DNSEntry getDNSEntry(DNSEntry record) {
    for (DNSEntry cached : getDNSEntryList(record.getKey())) {
      if (cached.equals(record) && cached.getName().equalsIgnoreCase(record.getName())) {
        return cached;
      }
    }
    return null;
  }

  @Override
  public synchronized boolean addDNSEntry(DNSEntry record) {
    if (!isWanted(record)) {
      return false;
    }
    if (isFull()) {
      rejected++;
      return false;
    }
    count(record);
    return super.addDNSEntry(record);
  }

  /**
   * Returns whether a record belongs to a browsed type or to one of its hosts. JmDNS adds the
   * addresses of a response after its SRV records.
   */
  private boolean isWanted(DNSEntry record) {
    String name = nameOf(record);
    return switch (record.getRecordType()) {
      case TYPE_PTR -> types.contains(name);
      case TYPE_SRV, TYPE_TXT -> types.stream().anyMatch(type -> name.endsWith("." + type));
      case TYPE_A, TYPE_AAAA -> hosts.contains(name);
      default -> false;
    };
  }

  private void count(DNSEntry record) {
    records++;
    if (record instanceof DNSRecord.Service service) {
      hosts.add(hostOf(service));
    }
  }

  synchronized boolean isFull() {
    return records >= RECORDS_MAX;
  }

  /** Returns how many records were rejected because the cache was full. */
  synchronized long rejected() {
    return rejected;
  }

  /** Removes the matching records, and returns the others. */
  synchronized List<DNSRecord> evict(Predicate<DNSRecord> unwanted) {
    List<DNSEntry> evicted =
        allValues().stream().filter(r -> unwanted.test((DNSRecord) r)).toList();
    evicted.forEach(this::removeDNSEntry);
    List<DNSRecord> rest = allValues().stream().map(DNSRecord.class::cast).toList();
    if (rest.size() != records) {
      records = 0;
      hosts.clear();
      rest.forEach(this::count);
    }
    return rest;
  }
}
