package io.paceline.grpc;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver;
import io.grpc.NameResolver.Args;
import io.grpc.NameResolverProvider;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.selection.ServiceChooser;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives gRPC a resolver for targets like {@code paceline:///orders}. Register it with gRPC, for all
 * channels of the JVM or in a custom registry:
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry()
 *     .register(new PacelineNameResolverProvider(paceline.catalog()));
 * ManagedChannel channel =
 *     ManagedChannelBuilder.forTarget("paceline:///orders")
 *         .usePlaintext()
 *         .build();
 * }</pre>
 *
 * <p>Such a channel uses the load balancing policy {@code paceline}, unless it names another one:
 * the service's chooser picks the instance of each call, and ejects those that fail. The channel
 * keeps its own service config, such as a retry policy.
 *
 * <p>The provider never closes the catalog. Close the channels before the catalog. Thread-safe.
 */
public final class PacelineNameResolverProvider extends NameResolverProvider {
  /** The scheme of targets, and the name of the load balancing policy. */
  public static final String SCHEME = "paceline";

  private static final int PRIORITY = 5; // gRPC's default; no other provider has this scheme

  static {
    // Not by ServiceLoader: in a fat jar, its file would replace gRPC's own or be replaced by it.
    LoadBalancerRegistry policies = LoadBalancerRegistry.getDefaultRegistry();
    policies.register(new ChooserLoadBalancer.Provider());
    DefaultPolicy.registerIn(policies);
  }

  private final ServiceCatalog catalog;
  private final Function<String, ServiceChooser> choosers;

  /**
   * Uses the default policy. An instance that is critical or draining, or whose owner is suspected
   * by two members, gets no calls while other instances exist.
   *
   * @param catalog a node's services, or another catalog
   */
  public PacelineNameResolverProvider(ServiceCatalog catalog) {
    this(catalog, service -> ServiceChooser.builder(catalog, service).build());
  }

  /**
   * Uses a custom selection of instances.
   *
   * @param catalog a node's services, or another catalog
   * @param choosers returns the chooser of a service. Pass {@code paceline::service} to share the
   *     ejections with other clients, or build a chooser with a zone, a filter or a strategy
   */
  public PacelineNameResolverProvider(
      ServiceCatalog catalog, Function<String, ServiceChooser> choosers) {
    this.catalog = catalog;
    this.choosers = choosers;
  }

  /** The target's path is the service name. Returns null for another scheme, as gRPC requires. */
  @Override
  public @Nullable NameResolver newNameResolver(URI target, Args args) {
    if (!SCHEME.equals(target.getScheme())) {
      return null;
    }
    String path = target.getPath();
    if (path == null || path.length() < 2) {
      throw new IllegalArgumentException(
          "the target (" + target + ") must be paceline:///SERVICE, with three slashes");
    }
    String service = path.substring(1);
    return new CatalogNameResolver(service, catalog, choosers.apply(service), Scheduling.of(args));
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return PRIORITY;
  }

  @Override
  public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
    return List.of(InetSocketAddress.class);
  }
}
