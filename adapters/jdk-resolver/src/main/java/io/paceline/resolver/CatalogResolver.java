package io.paceline.resolver;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.selection.RoundTrips;
import io.paceline.catalog.selection.SelectionContext;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.validation.Names;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes {@link InetAddress} resolve the services of a catalog until this resolver is closed:
 *
 * <pre>{@code
 * CatalogResolver resolver = CatalogResolver.builder(node.catalog()).domain("paceline").install();
 * InetAddress.getByName("orders.paceline");
 * }</pre>
 *
 * <p>A name is {@code SERVICE.DOMAIN} or {@code TAG.SERVICE.DOMAIN}. Addresses are returned in the
 * order to try them. The order varies between lookups and favours higher weights. A name without a
 * healthy instance fails immediately with {@link UnknownHostException}. While the catalog does not
 * know a service, its name keeps its last addresses; without any, the exception's message says
 * "Temporary failure in name resolution". Other domains go to the JVM's built-in resolver.
 *
 * <p>Requires JDK 18 or later, and this jar directly on the class path, not nested in another jar;
 * otherwise {@link Builder#install} throws. By default {@link InetAddress} caches results for 30
 * seconds and unknown names for 10. To avoid stale results, set the security properties {@code
 * networkaddress.cache.ttl} and {@code networkaddress.cache.negative.ttl} to 0 before the first
 * lookup.
 *
 * <p>Thread-safe. No thread of the catalog ever waits for a lookup.
 */
public final class CatalogResolver implements AutoCloseable {
  private static final int JAVA_MIN = 18;

  private final List<ServedDomain> served;

  private CatalogResolver(List<ServedDomain> served) {
    this.served = served;
  }

  /** Returns a builder without domains for the catalog's services. */
  public static Builder builder(ServiceCatalog catalog) {
    return new Builder(catalog);
  }

  /** Returns the domains to the JVM's built-in resolver. Idempotent. */
  @Override
  public void close() {
    ServedDomains.JVM.remove(served);
  }

  /** Configures a resolver. At least one domain is required. Not thread-safe. */
  public static final class Builder {
    private final ServiceCatalog catalog;
    private final List<String> domains = new ArrayList<>();
    private SelectionPolicy policy = SelectionPolicy.DEFAULT;
    private String caller = "";
    private String zone = "";
    private RoundTrips roundTrips = RoundTrips.UNKNOWN;

    private Builder(ServiceCatalog catalog) {
      this.catalog = requireNonNull(catalog, "catalog");
    }

    /** Adds a domain, such as {@code paceline} or {@code service.consul}. */
    public Builder domain(String name) {
      String bare = Names.lowerCase(name);
      if (bare.isEmpty() || bare.startsWith(".") || bare.endsWith(".")) {
        throw new IllegalArgumentException(
            "domain \"" + name + "\" must not be empty, or begin or end with a dot");
      }
      domains.add(bare);
      return this;
    }

    /** Sets the policy that selects instances. Default: {@link SelectionPolicy#DEFAULT}. */
    public Builder policy(SelectionPolicy value) {
      policy = requireNonNull(value, "policy");
      return this;
    }

    /** Sets the caller's name, which selects its subset of instances if the policy uses subsets. */
    public Builder caller(String value) {
      caller = requireNonNull(value, "caller");
      return this;
    }

    /** Sets the caller's zone, for a policy that prefers a zone. */
    public Builder zone(String value) {
      zone = requireNonNull(value, "zone");
      return this;
    }

    /**
     * Sets the round-trip times to nodes, for a policy that prefers near ones. Default: unknown.
     */
    public Builder roundTrips(RoundTrips value) {
      roundTrips = requireNonNull(value, "roundTrips");
      return this;
    }

    /**
     * Starts resolving the domains.
     *
     * @throws IllegalStateException if there is no domain, a domain is already served, or the JVM
     *     did not load this resolver
     * @throws UnsupportedOperationException on JDK 17, whose resolver cannot be replaced
     */
    public CatalogResolver install() {
      if (domains.isEmpty()) {
        throw new IllegalStateException("a resolver needs at least one domain");
      }
      if (Runtime.version().feature() < JAVA_MIN) {
        throw new UnsupportedOperationException(
            "a custom InetAddress resolver requires JDK 18 or later (JEP 418); this is "
                + Runtime.version());
      }
      requireLoaded();
      SelectionContext context =
          SelectionContext.builder(Instant.EPOCH)
              .caller(caller)
              .zone(zone)
              .roundTrips(roundTrips)
              .build();
      List<ServedDomain> served =
          domains.stream().map(name -> new ServedDomain(name, catalog, policy, context)).toList();
      ServedDomains.JVM.add(served);
      return new CatalogResolver(served);
    }

    /** The JVM selects its resolver once, at the first lookup. */
    private static void requireLoaded() {
      try {
        InetAddress.getByName("localhost");
      } catch (UnknownHostException e) {
        // a failed lookup also makes the JVM select its resolver
      }
      if (!ServedDomains.JVM.isLoaded()) {
        throw new IllegalStateException(
            "the JVM did not load Paceline's resolver: the jdk-resolver jar must be on the"
                + " class path itself, not inside another jar, and no other jar may provide a"
                + " resolver");
      }
    }
  }
}
