package io.paceline.grpc;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.grpc.CallOptions;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver;
import io.grpc.NameResolver.Args;
import io.grpc.NameResolverProvider;
import io.grpc.StatusOr;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.common.internal.validation.RequiredLibraries;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Provides a gRPC name resolver for targets like {@code paceline:///orders}. Register it with gRPC,
 * either in the default registry, which covers all channels in the JVM, or in a custom one:
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry()
 *     .register(new PacelineNameResolverProvider(paceline.catalog()));
 * ManagedChannel channel =
 *     ManagedChannelBuilder.forTarget("paceline:///orders")
 *         .defaultLoadBalancingPolicy("paceline")
 *         .usePlaintext()
 *         .build();
 * }</pre>
 *
 * <p>With the {@code paceline} load balancing policy, the service's chooser picks an instance for
 * each call, and ejects failing instances. Set the policy on the channel explicitly, because a
 * resolver could select it only by replacing the channel's service config and its retry policy.
 *
 * <p>Percent-encode any characters in the service name that are not allowed in a URI path. TLS
 * verifies the service's name, or the one that you pass to {@code overrideAuthority}.
 *
 * <p>Requires gRPC 1.68.1 or later. With an older version, the constructors throw an {@link
 * IllegalStateException}.
 *
 * <p>The provider never closes the catalog. Close the channels before the catalog. Thread-safe.
 */
public final class PacelineNameResolverProvider extends NameResolverProvider {
  /** The target URI scheme, which is also the name of the load balancing policy. */
  public static final String SCHEME = "paceline";

  /**
   * The call option for setting a per-call hash key or filter, as in {@code
   * stub.withOption(ROUTING, Routing.key(userId))}. Requires the {@code paceline} policy.
   */
  public static final CallOptions.Key<Routing> ROUTING =
      CallOptions.Key.createWithDefault("io.paceline.routing", Routing.DEFAULT);

  private static final int PRIORITY = 5; // gRPC's default; no other provider has this scheme

  /**
   * How long to wait for a handshake before failing over. This is shorter than a typical deadline.
   */
  private static final Duration FAILOVER_TIME = Duration.ofSeconds(1);

  private final Function<String, ServiceChooser> choosers;
  private final Duration failoverTime;

  /**
   * Creates a provider with the default policy. As long as other instances are available, an
   * instance is skipped if it is critical or draining, or if two members suspect that its owner has
   * failed.
   */
  public PacelineNameResolverProvider(ServiceCatalog catalog) {
    this(service -> ServiceChooser.builder(catalog, service).build());
    requireNonNull(catalog, "catalog");
  }

  /**
   * Creates a provider that selects instances with custom choosers.
   *
   * @param choosers maps a service name to its chooser. Pass {@code paceline::service} to share
   *     ejection state with other clients, or build a chooser with a custom zone, filter or
   *     strategy
   */
  public PacelineNameResolverProvider(Function<String, ServiceChooser> choosers) {
    this(choosers, FAILOVER_TIME);
  }

  PacelineNameResolverProvider(Function<String, ServiceChooser> choosers, Duration failoverTime) {
    requireSupportedVersion();
    this.choosers = requireNonNull(choosers, "choosers");
    this.failoverTime = failoverTime;
    // Avoid ServiceLoader: in a fat jar, our provider file would collide with gRPC's.
    LoadBalancerRegistry.getDefaultRegistry().register(ChooserLoadBalancer.Provider.INSTANCE);
  }

  /**
   * Fails fast on an old gRPC version, where the first call would fail with "Panic! This is a
   * bug!".
   */
  private static void requireSupportedVersion() {
    if (!RequiredLibraries.isPresent(() -> StatusOr.class)) {
      throw new IllegalStateException(
          "paceline-grpc needs gRPC 1.68.1 or later, but the application has "
              + requireNonNullElse(
                  NameResolver.class.getPackage().getImplementationVersion(), "an older one")
              + "; import io.grpc:grpc-bom 1.68.1 or later");
    }
  }

  /**
   * Creates a resolver for the service named in the target's path. Returns null if the target has a
   * different scheme, as gRPC requires.
   */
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
    ChannelChooser chooser = new ChannelChooser(Balancer.of(choosers.apply(service)), failoverTime);
    return new CatalogNameResolver(service, chooser, Scheduling.of(args));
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
