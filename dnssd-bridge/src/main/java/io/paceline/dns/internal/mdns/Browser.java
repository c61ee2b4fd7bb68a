package io.paceline.dns.internal.mdns;

import static javax.jmdns.impl.constants.DNSRecordType.TYPE_A;
import static javax.jmdns.impl.constants.DNSRecordType.TYPE_AAAA;
import static javax.jmdns.impl.constants.DNSRecordType.TYPE_PTR;
import static javax.jmdns.impl.constants.DNSRecordType.TYPE_SRV;
import static javax.jmdns.impl.constants.DNSRecordType.TYPE_TXT;

import io.paceline.catalog.Bytes;
import io.paceline.dns.internal.mdns.BrowserCache.RecordKey;
import io.paceline.dns.internal.records.InstanceName;
import io.paceline.dns.internal.records.Labels;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import javax.jmdns.impl.DNSIncoming;
import javax.jmdns.impl.DNSQuestion;
import javax.jmdns.impl.DNSRecord;
import javax.jmdns.impl.constants.DNSRecordClass;
import javax.jmdns.impl.constants.DNSRecordType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;

/**
 * Browses for service types on a single link, using JmDNS as the codec. Each {@link #scan} builds
 * the instance list from cached records and sends queries for records that are missing or about to
 * expire (RFC 6762 section 5.2). Times are in milliseconds. Not thread-safe.
 */
final class Browser {
  private static final Logger log = LoggerFactory.getLogger(Browser.class);

  /** Caps the number of instances, since any host on the link can announce arbitrarily many. */
  static final int MAX_INSTANCES = 1_000;

  /** How long after a query a unicast response is accepted (RFC 6762 section 6). */
  private static final long UNICAST_MILLIS = 2_000;

  /**
   * The time allowed for initial discovery, long enough to send two browse queries and resolve the
   * instances.
   */
  static final long FIRST_RESPONSES_MILLIS = 3_000;

  /**
   * The result of a scan.
   *
   * @param complete true if hosts have had time to respond on the current link; always false at the
   *     instance limit
   * @param beyondLimit the instances in excess of {@link #MAX_INSTANCES}
   */
  record Scan(
      List<DiscoveredInstance> instances, boolean complete, List<DiscoveredInstance> beyondLimit) {}

  /** An instance and the records that it depends on, starting with the PTR record. */
  private record Resolved(DiscoveredInstance instance, List<DNSRecord> records) {}

  private final List<String> types;
  private final List<Name> typeNames;
  private final MdnsOutbox outbox;
  private final LongSupplier wallClock;
  private final BrowserCache cache;
  private final QuerySchedule<RecordKey> schedule = new QuerySchedule<>();

  /** The interface's last known addresses, retained while it is down. */
  private List<LinkAddress> subnets = List.of();

  private Map<String, Resolved> resolved = Map.of();
  private long completeAt = MdnsResponder.NEVER;
  private long unicastUntil = Long.MIN_VALUE;

  /**
   * Creates a browser.
   *
   * @param browsed the service types, such as {@code _ipp._tcp}
   * @param wallClock the clock that JmDNS's records use
   */
  Browser(List<String> browsed, MdnsOutbox outbox, LongSupplier wallClock) {
    this.outbox = outbox;
    this.wallClock = wallClock;
    types = browsed.stream().map(type -> type + ".local.").toList();
    typeNames = types.stream().map(Name::fromConstantString).toList();
    cache = new BrowserCache(types);
  }

  /** Handles a received packet and returns whether it may affect the next scan. */
  boolean onMessage(long now, PacketSource from, MdnsMessage message, byte[] packet) {
    // Multicast packets are always on-link because routers don't forward them. Unicast packets can
    // come from anywhere, so check their source (section 11).
    boolean onLink = !from.direct() || (from.isInSubnet() && now <= unicastUntil);
    boolean response = message.isStandard() && message.has(MdnsMessage.RESPONSE);
    if (!onLink || !response || from.isLegacy() || !isRelevant(message)) {
      return false;
    }
    var datagram = new DatagramPacket(packet, packet.length, from.address());
    try {
      cache.apply(new DNSIncoming(datagram).getAllAnswers());
    } catch (IOException | RuntimeException e) { // JmDNS can throw either on unusual names
      log.debug("could not decode an mDNS response from {}", from.address(), e);
    }
    return true;
  }

  private boolean isRelevant(MdnsMessage response) {
    return response.entries().stream()
        .map(MdnsMessage.Entry::record)
        .anyMatch(r -> r.isAddress() || typeNames.stream().anyMatch(r.name()::subdomain));
  }

  /**
   * Reads the cache and sends the queries that are due.
   *
   * @param link the interface's addresses; empty while it is down
   */
  Scan scan(long now, List<LinkAddress> link) {
    trackLink(now, link);

    long wallMillis = wallClock.getAsLong();
    cache.expire(wallMillis);
    Set<RecordKey> open = new LinkedHashSet<>();
    types.forEach(type -> open.add(new RecordKey(type, TYPE_PTR)));
    List<DiscoveredInstance> beyondLimit = accept(resolveAll(open));
    if (cache.isFull()) {
      evictUnused();
    }
    if (!link.isEmpty()) {
      query(now, wallMillis, schedule.due(now, open));
    }
    List<DiscoveredInstance> instances =
        resolved.values().stream().map(Resolved::instance).toList();
    return new Scan(instances, now >= completeAt && instances.size() < MAX_INSTANCES, beyondLimit);
  }

  /** Returns how many records were dropped because the cache was full. */
  long overflows() {
    return cache.rejected();
  }

  private void trackLink(long now, List<LinkAddress> link) {
    if (link.isEmpty()) {
      completeAt = MdnsResponder.NEVER;
      return;
    }
    if (completeAt == MdnsResponder.NEVER || !link.equals(subnets)) {
      completeAt = now + FIRST_RESPONSES_MILLIS;
      subnets = link;
      schedule.restart();
    }
  }

  /**
   * Resolves the cached instances and returns them keyed by lowercase ID. Adds a question to {@code
   * open} for each missing record.
   */
  private Map<String, Resolved> resolveAll(Set<RecordKey> open) {
    Map<String, Resolved> all = new LinkedHashMap<>();
    for (String type : types) {
      for (DNSRecord pointer : cache.get(new RecordKey(type, TYPE_PTR))) {
        Resolved resolution = resolve(type, pointer, open);
        if (resolution != null) {
          all.putIfAbsent(resolution.instance.id().toLowerCase(Locale.ROOT), resolution);
        }
      }
    }
    return all;
  }

  private @Nullable Resolved resolve(String type, DNSRecord pointer, Set<RecordKey> open) {
    String label = label(type, ((DNSRecord.Pointer) pointer).getAlias());
    if (label == null) {
      return null;
    }
    String name = label.toLowerCase(Locale.ROOT) + "." + type;
    DNSRecord service = latest(cache.get(new RecordKey(name, TYPE_SRV)));
    DNSRecord text = latest(cache.get(new RecordKey(name, TYPE_TXT)));
    if (text == null) {
      open.add(new RecordKey(fullName(label, type), TYPE_TXT));
    }
    if (!(service instanceof DNSRecord.Service srv)) {
      open.add(new RecordKey(fullName(label, type), TYPE_SRV));
      return null;
    }

    String host = BrowserCache.hostOf(srv);
    if (!host.endsWith(".local.")) {
      return null;
    }
    List<RecordKey> addressKeys =
        List.of(new RecordKey(host, TYPE_A), new RecordKey(host, TYPE_AAAA));
    Map<InetAddress, DNSRecord> addresses = new HashMap<>();
    for (RecordKey key : addressKeys) {
      for (DNSRecord record : cache.get(key)) {
        for (InetAddress address : record.getServiceInfo().getInetAddresses()) {
          addresses.put(address, record);
        }
      }
    }
    InetAddress address = DiscoveredInstance.choose(addresses.keySet(), subnets).orElse(null);
    if (address == null) {
      open.addAll(addressKeys);
      return null;
    }

    List<DNSRecord> used = new ArrayList<>(List.of(pointer, srv, addresses.get(address)));
    Bytes data = Bytes.EMPTY;
    if (text != null) {
      used.add(text);
      data = Bytes.copyOf(text.getServiceInfo().getTextBytes());
    }
    return new Resolved(
        new DiscoveredInstance(label, type, host, address, srv.getPort(), data), used);
  }

  /**
   * Extracts the instance label from a name, or returns null if the name is not valid for the given
   * service type.
   */
  private static @Nullable String label(String type, String name) {
    int end = name.length() - type.length() - 1;
    if (!name.regionMatches(true, end, "." + type, 0, type.length() + 1)) {
      return null;
    }
    String label = name.substring(0, end);
    boolean valid = InstanceName.isLegal(label) && Bytes.utf8(label).size() <= Labels.MAX_BYTES;
    return valid ? label : null;
  }

  /**
   * Returns the full name to use in a query. Escapes dots in the label, because JmDNS leaves them
   * unescaped when decoding but requires escapes when encoding.
   */
  private static String fullName(String label, String type) {
    return label.replace(".", "\\.") + "." + type;
  }

  /**
   * Returns the newest record in an RRset. There may be several, because a replaced record stays
   * cached for one more second (section 10.2).
   */
  private @Nullable DNSRecord latest(List<DNSRecord> set) {
    return set.isEmpty()
        ? null
        : Collections.max(
            set,
            Comparator.comparing((DNSRecord record) -> !cache.isEnding(record))
                .thenComparingLong(DNSRecord::getCreated));
  }

  /**
   * Applies the instance limit, preferring known instances. Returns the instances that exceed the
   * limit.
   */
  private List<DiscoveredInstance> accept(Map<String, Resolved> all) {
    Map<String, Resolved> accepted = new LinkedHashMap<>();
    resolved.forEach(
        (id, before) -> {
          Resolved current = all.remove(id);
          if (current != null) {
            accepted.put(id, current);
            // The instance has disappeared, possibly because of a partition. Query now, since the
            // next scheduled query may be an hour away.
          } else {
            schedule.restart(new RecordKey(before.instance.type(), TYPE_PTR));
          }
        });
    List<DiscoveredInstance> beyondLimit = new ArrayList<>();
    all.forEach(
        (id, added) -> {
          if (accepted.size() < MAX_INSTANCES) {
            accepted.put(id, added);
          } else {
            beyondLimit.add(added.instance);
          }
        });
    resolved = accepted;
    return beyondLimit;
  }

  private void evictUnused() {
    Set<DNSRecord> used = Collections.newSetFromMap(new IdentityHashMap<>());
    resolved.values().forEach(resolution -> used.addAll(resolution.records));
    cache.evict(record -> !used.contains(record));
  }

  /**
   * Sends the queries that are due and refreshes records at 80, 85, 90 and 95% of their TTL. A
   * refresh also queries for the service type, because JmDNS garbles some names, making them
   * impossible to query directly.
   */
  private void query(long now, long wallMillis, List<RecordKey> due) {
    Set<RecordKey> questions = new LinkedHashSet<>(due);
    Set<DNSRecord> expiring = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Resolved> known = new ArrayList<>();
    for (Resolved resolution : resolved.values()) {
      boolean fresh =
          !resolution.records.get(0).isStale(wallMillis)
              && !cache.isEnding(resolution.records.get(0));
      for (DNSRecord record : resolution.records) {
        if (!cache.isEnding(record) && record.isStaleAndShouldBeRefreshed(wallMillis)) {
          expiring.add(record);
          questions.add(question(resolution.instance, record.getRecordType()));
          questions.add(question(resolution.instance, TYPE_PTR));
          fresh = false;
        }
      }
      if (fresh) {
        known.add(resolution);
      }
    }
    expiring.forEach(DNSRecord::incrementRefreshPercentage);
    if (!questions.isEmpty()) {
      unicastUntil = now + UNICAST_MILLIS;
      send(questions, known);
    }
  }

  private static RecordKey question(DiscoveredInstance instance, DNSRecordType type) {
    return switch (type) {
      case TYPE_PTR -> new RecordKey(instance.type(), type);
      case TYPE_SRV, TYPE_TXT -> new RecordKey(fullName(instance.label(), instance.type()), type);
      default -> new RecordKey(instance.host(), type);
    };
  }

  /** Sends a query. PTR questions come last, so their known answers follow them (section 7.2). */
  private void send(Set<RecordKey> questions, List<Resolved> known) {
    QueryWriter writer = new QueryWriter(outbox);
    questions.stream()
        .sorted(Comparator.comparing(key -> key.type() == TYPE_PTR))
        .map(key -> DNSQuestion.newQuestion(key.name(), key.type(), DNSRecordClass.CLASS_IN, false))
        .forEach(writer::addQuestion);
    for (Resolved resolution : known) {
      String type = resolution.instance.type();
      if (questions.contains(new RecordKey(type, TYPE_PTR))) {
        DNSRecord pointer = resolution.records.get(0);
        int ageSeconds = (int) ((wallClock.getAsLong() - pointer.getCreated()) / 1_000);
        String name = fullName(resolution.instance.label(), type);
        writer.addKnownAnswer(
            new DNSRecord.Pointer(
                type, DNSRecordClass.CLASS_IN, false, pointer.getTTL() - ageSeconds, name));
      }
    }
    writer.flush();
  }
}
