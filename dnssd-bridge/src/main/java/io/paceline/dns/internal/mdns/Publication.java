package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.dns.internal.records.Labels;
import java.util.List;
import org.xbill.DNS.Name;

/**
 * A host or service instance to publish, before any name conflicts are resolved.
 *
 * @param name the requested name, which must be unique on the link
 * @param records the name's own records, and the shared records that point to it
 */
record Publication(Name name, List<LinkRecord> records) {
  static final Name LOCAL = Name.fromConstantString("local.");

  static boolean isHost(Name name) {
    return name.labels() == LOCAL.labels() + 1;
  }

  /**
   * Returns the name to try on the given attempt. For example, the second attempt uses {@code
   * host-2} or {@code Instance (2)}.
   */
  Name name(int attempt) {
    if (attempt == 1) {
      return name;
    }
    String suffix = isHost(name) ? "-" + attempt : " (" + attempt + ")";
    String label = firstLabel(name);
    while (Bytes.utf8(label + suffix).size() > Labels.MAX_BYTES) {
      label = label.substring(0, label.offsetByCodePoints(label.length(), -1));
    }
    return requireNonNull(Labels.prepend(label + suffix, new Name(name, 1)));
  }

  /** Returns an instance's SRV or TXT record. */
  LinkRecord record(int type) {
    return records.stream().filter(record -> record.type() == type).findFirst().orElseThrow();
  }

  static String firstLabel(Name name) {
    return Labels.before(name, Name.root).getFirst();
  }
}
