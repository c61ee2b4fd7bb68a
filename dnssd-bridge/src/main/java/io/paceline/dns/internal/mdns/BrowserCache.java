package io.paceline.dns.internal.mdns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import javax.jmdns.impl.DNSRecord;
import javax.jmdns.impl.constants.DNSRecordType;

/**
 * A bounded record cache for the browsed service types and their hosts (RFC 6762 section 10). Uses
 * wall-clock time to match the timestamps on JmDNS records. Not thread-safe.
 */
final class BrowserCache {
  /** The maximum number of records, allowing for eight per instance. */
  static final int MAX_RECORDS = 8 * Browser.MAX_INSTANCES;

  /** The maximum total size of record data, allowing for one full packet per instance. */
  private static final int MAX_DATA_BYTES = MdnsMessage.MAX_BYTES * Browser.MAX_INSTANCES;

  /** The grace period for goodbyes and cache flushes (RFC 6762 sections 10.1 and 10.2). */
  private static final long GRACE_MILLIS = 1_000;

  /** The name and type of an RRset or a question. */
  record RecordKey(String name, DNSRecordType type) {
    static RecordKey of(DNSRecord record) {
      return new RecordKey(record.getName().toLowerCase(Locale.ROOT), record.getRecordType());
    }
  }

  private final List<String> types;

  /** The records of each RRset, keyed by their data. */
  private final Map<RecordKey, Map<String, DNSRecord>> sets = new HashMap<>();

  /** The time at which each record was withdrawn by a goodbye or a cache flush. */
  private final IdentityHashMap<DNSRecord, Long> withdrawnAt = new IdentityHashMap<>();

  private final Set<String> hosts = new HashSet<>();
  private int records;
  private int dataBytes;
  private long rejected;

  /** Creates a cache for the given types, such as {@code _ipp._tcp.local.} */
  BrowserCache(List<String> types) {
    this.types = types;
  }

  /** Returns the target of an SRV record in lower case. */
  static String hostOf(DNSRecord service) {
    return service.getServiceInfo().getServer().toLowerCase(Locale.ROOT);
  }

  /** Returns the records in an RRset. The key's name must be lowercase. */
  List<DNSRecord> get(RecordKey key) {
    return List.copyOf(set(key).values());
  }

  private Map<String, DNSRecord> set(RecordKey key) {
    return sets.getOrDefault(key, Map.of());
  }

  /** Updates the cache with the records from a response. */
  void apply(List<DNSRecord> response) {
    // Process address records last, because they are cached only if an SRV record points to their
    // host.
    List<DNSRecord> ordered = new ArrayList<>(response);
    ordered.sort(Comparator.comparing(DNSRecord.Address.class::isInstance));
    Set<RecordKey> flushed = new HashSet<>();
    for (DNSRecord record : ordered) {
      RecordKey key = RecordKey.of(record);
      if (!isWanted(key)) {
        continue;
      }
      if (record.getTTL() <= 0) {
        withdraw(key, record);
        continue;
      }
      if (record.isUnique() && flushed.add(key)) {
        flush(key, record.getCreated());
      }
      put(key, record);
    }
  }

  private boolean isWanted(RecordKey key) {
    return switch (key.type) {
      case TYPE_PTR -> types.contains(key.name);
      case TYPE_SRV, TYPE_TXT -> types.stream().anyMatch(type -> key.name.endsWith("." + type));
      case TYPE_A, TYPE_AAAA -> hosts.contains(key.name);
      default -> false;
    };
  }

  private void withdraw(RecordKey key, DNSRecord goodbye) {
    DNSRecord cached = set(key).get(dataOf(goodbye));
    if (cached != null) {
      withdrawnAt.putIfAbsent(cached, goodbye.getCreated());
    }
  }

  private void flush(RecordKey key, long now) {
    for (DNSRecord cached : set(key).values()) {
      if (now - cached.getCreated() > GRACE_MILLIS) {
        withdrawnAt.putIfAbsent(cached, now);
      }
    }
  }

  private void put(RecordKey key, DNSRecord record) {
    String data = dataOf(record);
    if (isFull() && !set(key).containsKey(data)) {
      rejected++;
      return;
    }
    DNSRecord replaced =
        sets.computeIfAbsent(key, first -> new LinkedHashMap<>()).put(data, record);
    if (replaced == null) {
      count(data, record);
    } else {
      withdrawnAt.remove(replaced);
    }
  }

  /** Returns a record's data for use as a key, because JmDNS record hash codes ignore the data. */
  private static String dataOf(DNSRecord record) {
    return switch (record.getRecordType()) {
      case TYPE_PTR -> ((DNSRecord.Pointer) record).getAlias().toLowerCase(Locale.ROOT);
      case TYPE_SRV -> {
        var srv = (DNSRecord.Service) record;
        yield srv.getPriority() + " " + srv.getWeight() + " " + srv.getPort() + " " + hostOf(srv);
      }
      case TYPE_TXT -> new String(record.getServiceInfo().getTextBytes(), ISO_8859_1);
      default -> Arrays.toString(record.getServiceInfo().getInetAddresses());
    };
  }

  private void count(String data, DNSRecord record) {
    records++;
    dataBytes += data.length();
    if (record instanceof DNSRecord.Service) {
      hosts.add(hostOf(record));
    }
  }

  /** Returns whether a record has been withdrawn and is in its one-second grace period. */
  boolean isEnding(DNSRecord record) {
    return withdrawnAt.containsKey(record);
  }

  boolean isFull() {
    return records >= MAX_RECORDS || dataBytes >= MAX_DATA_BYTES;
  }

  /** Returns how many records were rejected because the cache was full. */
  long rejected() {
    return rejected;
  }

  void expire(long now) {
    evict(
        record ->
            record.isExpired(now) || now - withdrawnAt.getOrDefault(record, now) >= GRACE_MILLIS);
  }

  void evict(Predicate<DNSRecord> unwanted) {
    boolean changed = false;
    for (Map<String, DNSRecord> set : sets.values()) {
      changed |= set.values().removeIf(unwanted);
    }
    if (changed) {
      withdrawnAt.keySet().removeIf(unwanted);
      sets.values().removeIf(Map::isEmpty);
      records = 0;
      dataBytes = 0;
      hosts.clear();
      sets.values().forEach(set -> set.forEach(this::count));
    }
  }
}
