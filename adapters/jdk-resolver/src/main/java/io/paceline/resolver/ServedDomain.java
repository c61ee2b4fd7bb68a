package io.paceline.resolver;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.selection.Selection;
import io.paceline.catalog.selection.SelectionContext;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.catalog.selection.Selector;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A domain whose names are services of a catalog: {@code SERVICE.DOMAIN} and, as in Consul, {@code
 * TAG.SERVICE.DOMAIN}. Letter case does not matter, nor does a dot at the end. Compared by
 * identity.
 */
final class ServedDomain {
  private final String name;
  private final ServiceCatalog catalog;
  private final SelectionPolicy policy;
  private final SelectionContext context;

  /**
   * @param name without a leading or trailing dot
   * @param context describes the caller; its time is ignored
   */
  ServedDomain(
      String name, ServiceCatalog catalog, SelectionPolicy policy, SelectionContext context) {
    this.name = name;
    this.catalog = catalog;
    this.policy = policy;
    this.context = context;
  }

  String name() {
    return name;
  }

  boolean contains(String host) {
    return relative(host).length() > 0;
  }

  /** The instances that a host of this domain stands for, in the order in which to try them. */
  List<ServiceEntry> instances(String host, RandomGenerator random) {
    String relative = relative(host);
    Selection selection = Selector.select(entries(relative), policy, now());
    if (selection.isEmpty()) { // the JVM would cache the failure of a first lookup
      catalog.load(relative).join();
      catalog.load(relative.substring(relative.indexOf('.') + 1)).join();
      selection = Selector.select(entries(relative), policy, now());
    }
    return selection.shuffled(Integer.MAX_VALUE, random);
  }

  private List<ServiceEntry> entries(String relative) {
    List<ServiceEntry> whole = lookup(relative, entry -> true);
    int dot = relative.indexOf('.');
    if (!whole.isEmpty() || dot < 0) {
      return whole; // a service's name may have dots of its own
    }
    String tag = relative.substring(0, dot);
    return lookup(relative.substring(dot + 1), ServiceFilter.tag(tag));
  }

  private List<ServiceEntry> lookup(String service, Predicate<ServiceEntry> filter) {
    catalog.lookup(service); // makes the catalog follow or import the service
    Predicate<ServiceEntry> usable = filter.and(ServiceFilter.atLeast(policy.worstHealth()));
    return catalog.snapshot().preferred(service, usable).select(filter);
  }

  private SelectionContext now() {
    return context.toBuilder().now(Instant.now()).build();
  }

  /** The labels before the domain; empty if the host is outside it. */
  private String relative(String host) {
    int end = host.endsWith(".") ? host.length() - 1 : host.length();
    int dot = end - name.length() - 1;
    boolean inside =
        dot > 0
            && host.charAt(dot) == '.'
            && host.substring(dot + 1, end).toLowerCase(Locale.ROOT).equals(name);
    return inside ? host.substring(0, dot) : "";
  }
}
