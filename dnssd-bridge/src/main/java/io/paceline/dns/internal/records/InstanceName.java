package io.paceline.dns.internal.records;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.hash.Sha256;
import io.paceline.common.internal.validation.Names;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The Instance portion of a service instance name (RFC 6763 section 4.1.1), a single label that may
 * contain any text except control characters. It is taken from the {@value #META} meta key if that
 * value is valid and unique within the service type. Otherwise it is {@code ID-NODE}, reduced to
 * letters, digits and hyphens. If that causes a collision, a digest is appended.
 */
public final class InstanceName {
  /** The meta key for a custom name. It is not included in the TXT record. */
  public static final String META = "dnssd-name";

  private static final int DIGEST_BYTES = 6;
  private static final Pattern SEPARATORS = Pattern.compile("[^A-Za-z0-9]+");

  private InstanceName() {}

  /** Returns a unique DNS name for each of a service's instances, in the same order. */
  public static List<String> of(List<ServiceEntry> entries) {
    List<String> names =
        new ArrayList<>(entries.stream().map(entry -> shortened(requested(entry))).toList());
    // Rename imports first, so that an mDNS host cannot force a registered instance to be renamed.
    if (replaceDuplicates(
            entries,
            names,
            e -> Origin.Kind.MDNS.marks(e.instance()) ? defaultName(e) : requested(e))
        && replaceDuplicates(entries, names, InstanceName::defaultName)) {
      List<String> before;
      // Repeat until nothing changes, because a fallback name may collide with another instance's
      // requested name.
      do {
        before = List.copyOf(names);
        replaceDuplicates(entries, names, InstanceName::uniqueName);
      } while (!names.equals(before));
    }
    return names;
  }

  /** Replaces duplicate names with their fallbacks. Returns true if any duplicates were found. */
  private static boolean replaceDuplicates(
      List<ServiceEntry> entries, List<String> names, Function<ServiceEntry, String> fallback) {
    Map<String, Integer> uses = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      uses.merge(key(entries.get(i), names.get(i)), 1, Integer::sum);
    }
    for (int i = 0; i < names.size(); i++) {
      if (uses.getOrDefault(key(entries.get(i), names.get(i)), 0) > 1) {
        names.set(i, shortened(fallback.apply(entries.get(i))));
      }
    }
    return uses.size() < names.size();
  }

  /**
   * Returns the key for detecting duplicates. Names are normalized to NFC because mDNS sends them
   * in that form (RFC 6762 section 16).
   */
  private static String key(ServiceEntry entry, String name) {
    String sent = Normalizer.normalize(name, Normalizer.Form.NFC);
    return Names.lowerCase(sent) + "." + entry.instance().transport().label();
  }

  /** Returns the instance's preferred name, before truncation and deduplication. */
  public static String requested(ServiceEntry entry) {
    String name = entry.instance().meta().getOrDefault(META, "");
    return isLegal(name) ? name : defaultName(entry);
  }

  /** Returns whether a string is a valid instance name. */
  public static boolean isLegal(String name) {
    return !name.isEmpty() && name.codePoints().noneMatch(Character::isISOControl);
  }

  /**
   * Returns {@code ID-NODE} as a host name label. RFC 6763 allows any text, but the resolvers of
   * Node.js and Go reject most punctuation, and npm's bonjour-service ends the label at a dot.
   */
  private static String defaultName(ServiceEntry entry) {
    String name = SEPARATORS.matcher(identity(entry)).replaceAll(" ").strip().replace(' ', '-');
    return name.isEmpty() ? "instance" : name;
  }

  /** Appends a digest, to disambiguate instances that differ only in case or punctuation. */
  private static String uniqueName(ServiceEntry entry) {
    return defaultName(entry) + "-" + digest(identity(entry));
  }

  private static String identity(ServiceEntry entry) {
    return entry.instance().id() + '\0' + entry.node().name();
  }

  /** Truncates a long name at a code point boundary and appends a digest to keep it unique. */
  private static String shortened(String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    if (utf8.length <= Labels.MAX_BYTES) {
      return name;
    }
    int end = Labels.MAX_BYTES - 1 - 2 * DIGEST_BYTES;
    while ((utf8[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(utf8, 0, end, StandardCharsets.UTF_8) + "-" + digest(name);
  }

  private static String digest(String text) {
    return Sha256.hex(text).substring(0, 2 * DIGEST_BYTES);
  }
}
