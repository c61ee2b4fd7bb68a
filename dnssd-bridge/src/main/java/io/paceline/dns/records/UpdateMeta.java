package io.paceline.dns.records;

import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.common.validation.Names;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * The metadata keys that store those parts of a DNS UPDATE that an instance has no field for. With
 * them, every member can serve the records as they were sent (ADR 47). Any client may write these
 * keys, so they count only on an instance whose {@link Origin} is DNS UPDATE. Stateless.
 */
public final class UpdateMeta {
  /** The SRV data. */
  public static final String SRV = "dns-update-srv";

  /** The absolute name, in lower case, at which the instance's {@link #addresses} are served. */
  public static final String HOST = "dns-update-host";

  /** The service whose instances hold addresses that were sent without an SRV record. */
  public static final String HOST_SERVICE = "dns-update-host";

  private static final String TTL_PREFIX = "dns-update-ttl-";

  /** Consul's tagged addresses, by record type; IPv4 first. */
  private static final Map<Integer, String> ADDRESS_TAGS =
      new TreeMap<>(Map.of(Type.A, "lan_ipv4", Type.AAAA, "lan_ipv6"));

  private UpdateMeta() {}

  private static @Nullable String sent(ServiceInstance instance, String key) {
    return Origin.Kind.DNS_UPDATE.marks(instance) ? instance.meta().get(key) : null;
  }

  /** The value of {@link #HOST}; null unless an update has sent addresses for the instance. */
  public static @Nullable String host(ServiceInstance instance) {
    return sent(instance, HOST);
  }

  /**
   * Returns whether the instance only holds addresses that an update has sent without an SRV
   * record.
   */
  public static boolean isLoneHost(ServiceInstance instance) {
    return host(instance) != null && sent(instance, SRV) == null;
  }

  /** The SRV record as it was sent; null unless an update registered the instance. */
  public static @Nullable SRVRecord srv(Name owner, ServiceInstance instance) {
    String data = sent(instance, SRV);
    if (data == null) {
      return null;
    }
    try {
      long ttl = ttl(instance, Type.SRV);
      var srv = (SRVRecord) Record.fromString(owner, Type.SRV, DClass.IN, ttl, data, Name.root);
      return srv.getTarget() == null ? null : srv;
    } catch (IOException | IllegalArgumentException e) {
      return null;
    }
  }

  /** The A and AAAA records that were sent for the instance's host. */
  public static List<Record> addresses(Name owner, ServiceInstance instance) {
    List<Record> records = new ArrayList<>();
    ADDRESS_TAGS.forEach(
        (type, tag) -> {
          HostAndPort tagged = instance.taggedAddresses().get(tag);
          IpAddress ip = tagged == null ? null : IpAddress.parse(tagged.host());
          if (ip != null && ip.type() == type) {
            records.add(ip.record(owner, ttl(instance, type)));
          }
        });
    return records;
  }

  /** The A and AAAA records among these, as tagged addresses; IPv4 first. */
  public static Map<String, HostAndPort> taggedAddresses(Collection<Record> records, int port) {
    Map<String, HostAndPort> addresses = new TreeMap<>();
    for (Record record : records) {
      String tag = ADDRESS_TAGS.get(record.getType());
      if (tag != null) {
        addresses.put(
            tag, HostAndPort.of(NetUtil.bytesToIpAddress(record.rdataToWireCanonical()), port));
      }
    }
    return addresses;
  }

  /** The TTL that was sent with the instance's record of a type, in seconds. */
  public static long ttl(ServiceInstance instance, int type) {
    try {
      return Math.max(0, Integer.parseInt(instance.meta().getOrDefault(ttlKey(type), "0")));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /** Replaces the TTLs in this meta. Pointers have none: all instances share their RRset. */
  public static void putTtls(Map<String, String> meta, Collection<Record> records) {
    meta.keySet().removeIf(key -> key.startsWith(TTL_PREFIX));
    for (Record record : records) {
      if (record.getType() != Type.PTR && record.getTTL() > 0) {
        meta.put(ttlKey(record.getType()), Long.toString(record.getTTL()));
      }
    }
  }

  /** The value of {@link #HOST} for a name. */
  public static String hostKey(Name host) {
    return host.canonicalize().toString();
  }

  private static String ttlKey(int type) {
    return TTL_PREFIX + Names.lowerCase(Type.string(type));
  }
}
