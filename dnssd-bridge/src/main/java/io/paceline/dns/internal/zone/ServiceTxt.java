package io.paceline.dns.internal.zone;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.TxtAttributes;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.records.TxtRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;

/**
 * The TXT record of one instance at the name of its service. All instances share that name, so each
 * record begins with the target and port of its SRV record (ADR 57):
 *
 * <pre>
 * "srv-target=n1.node.dc1.consul." "srv-port=8080" "path=/cart" "tag.0=v2" "meta.owner=shop"
 * </pre>
 *
 * <p>The strings follow RFC 6763 section 6. If a key is duplicated, only the first value is
 * written, so an attribute cannot spoof the target or port, regardless of how a client parses the
 * record.
 */
final class ServiceTxt {
  private static final String TARGET = "srv-target";
  private static final String PORT = "srv-port";
  private static final String TAG_PREFIX = "tag.";
  private static final String META_PREFIX = "meta.";

  private final List<Bytes> strings = new ArrayList<>();
  private final Set<String> keys = new HashSet<>();
  private int bytes;

  private ServiceTxt() {}

  /**
   * Returns the TXT record that accompanies an instance's SRV record, with the same name and TTL.
   */
  static Record of(SRVRecord srv, ServiceInstance instance, boolean withTagsAndMeta) {
    ServiceTxt txt = new ServiceTxt();
    txt.addTargetAndPort(srv);
    txt.addAttributes(instance.attributes());
    if (withTagsAndMeta) {
      txt.addTagsAndMeta(instance);
    }
    return TxtRecords.of(srv.getName(), srv.getTTL(), txt.strings);
  }

  /**
   * Adds the target and port. The target is lowercased because it includes the domain from the
   * query, and some resolvers randomize the case of query names. A long target is split across
   * several strings with the same key.
   */
  private void addTargetAndPort(SRVRecord srv) {
    String target = Names.lowerCase(srv.getTarget().toString()); // toString escapes non-ASCII bytes
    int room = TxtRecords.STRING_BYTES_MAX - TARGET.length() - 1;
    for (int at = 0; at < target.length(); at += room) {
      append(string(TARGET, target.substring(at, Math.min(target.length(), at + room))));
    }
    keys.add(TARGET);
    add(PORT, string(PORT, Integer.toString(srv.getPort())));
  }

  private void addAttributes(TxtAttributes attributes) {
    List<Bytes> encoded = attributes.strings();
    List<TxtAttributes.Attribute> entries = attributes.entries();
    for (int i = 0; i < encoded.size(); i++) {
      add(entries.get(i).key(), encoded.get(i));
    }
  }

  /**
   * Adds the tags and metadata. Tags are written as values rather than keys because they may
   * contain any text. Metadata is sorted so that all servers return the same record.
   */
  private void addTagsAndMeta(ServiceInstance instance) {
    List<String> tags = instance.tags();
    for (int i = 0; i < tags.size(); i++) {
      addIfItFits(TAG_PREFIX + i, tags.get(i));
    }
    new TreeMap<>(instance.meta()).forEach((key, value) -> addIfItFits(META_PREFIX + key, value));
  }

  /**
   * Adds a key-value pair if it fits. A pair is never truncated, because a client could not detect
   * the truncation.
   */
  private void addIfItFits(String key, String value) {
    Bytes string = string(key, value);
    if (isKey(key)
        && string.size() <= TxtRecords.STRING_BYTES_MAX
        && bytes + 1 + string.size() <= TxtAttributes.BYTES_MAX) {
      add(key, string);
    }
  }

  private void add(String key, Bytes string) {
    if (keys.add(Names.lowerCase(key))) {
      append(string);
    }
  }

  private void append(Bytes string) {
    strings.add(string);
    bytes += 1 + string.size();
  }

  private static Bytes string(String key, String value) {
    return Bytes.utf8(key + "=" + value);
  }

  /** Returns whether a key is printable ASCII without an equals sign (RFC 6763 section 6.4). */
  private static boolean isKey(String text) {
    return text.chars().allMatch(c -> c >= 0x20 && c <= 0x7e && c != '=');
  }
}
