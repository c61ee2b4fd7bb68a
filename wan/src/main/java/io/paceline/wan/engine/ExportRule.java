package io.paceline.wan.engine;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.common.validation.Names;

/**
 * One of a pool's export rules, such as {@code api-*@berlin}.
 *
 * @param pattern {@code NAME}, {@code PREFIX*} or {@code tag:TAG}
 * @param reader the datacenter that may see the matching instances, or empty for all datacenters
 */
record ExportRule(String pattern, String reader) {
  private static final String BY_TAG = "tag:";

  static ExportRule parse(String text) {
    int at = text.lastIndexOf('@');
    return at < 0 || at == text.length() - 1
        ? new ExportRule(text, "")
        : new ExportRule(text.substring(0, at), Names.lowerCase(text.substring(at + 1)));
  }

  boolean exports(ServiceEntry entry, String datacenter) {
    return isFor(datacenter) && matches(entry);
  }

  /** Returns whether this rule exports every instance of a service, whatever its tags. */
  boolean exportsAll(String service, String datacenter) {
    return isFor(datacenter) && !pattern.startsWith(BY_TAG) && Names.matches(pattern, service);
  }

  private boolean isFor(String datacenter) {
    return reader.isEmpty() || reader.equals(datacenter);
  }

  private boolean matches(ServiceEntry entry) {
    if (pattern.startsWith(BY_TAG)) {
      return ServiceFilter.tag(pattern.substring(BY_TAG.length())).test(entry);
    }
    return Names.matches(pattern, entry.instance().service());
  }
}
