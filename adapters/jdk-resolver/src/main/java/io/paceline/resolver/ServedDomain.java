package io.paceline.resolver;

import io.paceline.catalog.Failover;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.selection.Selection;
import io.paceline.catalog.selection.SelectionContext;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.catalog.selection.ServiceChoosers;
import io.paceline.validation.Names;
import java.util.concurrent.CompletableFuture;

/**
 * A domain whose names are services of a catalog: {@code SERVICE.DOMAIN} and, as in Consul, {@code
 * TAG.SERVICE.DOMAIN}. Letter case does not matter, nor does a dot at the end. Compared by
 * identity.
 */
final class ServedDomain {
  /** An empty tag selects all instances. */
  private record Wanted(String service, String tag) {}

  private final String name;
  private final ServiceCatalog catalog;
  private final ServiceChoosers<Wanted> choosers;

  /**
   * @param name without a leading or trailing dot
   * @param context describes the caller; its time is ignored
   */
  ServedDomain(
      String name, ServiceCatalog catalog, SelectionPolicy policy, SelectionContext context) {
    this.name = name;
    this.catalog = catalog;
    this.choosers =
        new ServiceChoosers<>(
            wanted ->
                ServiceChooser.builder(catalog, wanted.service)
                    .filter(wanted.tag.isEmpty() ? Failover.ANY : ServiceFilter.tag(wanted.tag))
                    .policy(policy)
                    .caller(context.caller().orElse(""))
                    .zone(context.zone().orElse(""))
                    .roundTrips(context.roundTrips())
                    .build());
  }

  String name() {
    return name;
  }

  boolean contains(String host) {
    return relative(host).length() > 0;
  }

  /** The instances that a host of this domain stands for. */
  Selection instances(String host) {
    String relative = relative(host);
    Selection selection = select(relative);
    if (selection.isEmpty()) { // the JVM would cache the failure of a first lookup
      CompletableFuture.allOf(
              catalog.load(relative), catalog.load(relative.substring(relative.indexOf('.') + 1)))
          .join();
      selection = select(relative);
    }
    return selection;
  }

  private Selection select(String relative) {
    boolean exists = !catalog.lookup(relative).isEmpty();
    Selection whole = choosers.selection(new Wanted(relative, ""));
    int dot = relative.indexOf('.');
    if (exists || !whole.isEmpty() || dot < 0) {
      return whole; // a service's name may have dots of its own
    }
    String service = relative.substring(dot + 1);
    catalog.load(service); // keeps it followed or imported
    Selection tagged = choosers.selection(new Wanted(service, relative.substring(0, dot)));
    return tagged.isEmpty() && whole.isUnknown() ? whole : tagged;
  }

  /** The labels before the domain; empty if the host is outside it. */
  private String relative(String host) {
    int end = host.endsWith(".") ? host.length() - 1 : host.length();
    int dot = end - name.length() - 1;
    boolean inside =
        dot > 0 && host.charAt(dot) == '.' && Names.equal(host.substring(dot + 1, end), name);
    return inside ? host.substring(0, dot) : "";
  }
}
