package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An instance together with its node, as a catalog shows it (Consul's service entry). */
public final class ServiceEntry {

  private final ServiceInstance instance;
  private final NodeEntry node;
  private final Suspicion suspicion;
  private final boolean stale;

  private ServiceEntry(
      ServiceInstance instance, NodeEntry node, Suspicion suspicion, boolean stale) {
    this.instance =
        instance.node().isPresent() ? instance : instance.toBuilder().node(node.name()).build();
    this.node = requireNonNull(node, "node");
    this.suspicion = requireNonNull(suspicion, "suspicion");
    this.stale = stale;
  }

  /** An instance on its node, for implementations of a catalog. Fills in a missing node name. */
  public static ServiceEntry of(ServiceInstance instance, NodeEntry node, Suspicion suspicion) {
    return new ServiceEntry(instance, node, suspicion, false);
  }

  /** An entry whose owner is not suspected. */
  public static ServiceEntry of(ServiceInstance instance, NodeEntry node) {
    return of(instance, node, Suspicion.NONE);
  }

  /** The instance, as its owner describes it. */
  public ServiceInstance instance() {
    return instance;
  }

  /** The node that the instance runs on. */
  public NodeEntry node() {
    return node;
  }

  /** How strongly the owner is currently suspected. */
  public Suspicion suspicion() {
    return suspicion;
  }

  /** Whether the owner is suspected. */
  public boolean suspect() {
    return suspicion != Suspicion.NONE;
  }

  /** Whether this is the last known state of an instance in a stale {@link RemoteDatacenter}. */
  public boolean isStale() {
    return stale;
  }

  /** The same entry, marked stale, for implementations of a catalog. */
  public ServiceEntry asStale() {
    return new ServiceEntry(instance, node, suspicion, true);
  }

  /** Where to reach it: the instance's own address, else its node's. */
  public String address() {
    return instance.address().orElse(node.address());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof ServiceEntry that
            && instance.equals(that.instance)
            && node.equals(that.node)
            && suspicion == that.suspicion
            && stale == that.stale);
  }

  @Override
  public int hashCode() {
    return Objects.hash(instance, node, suspicion, stale);
  }

  @Override
  public String toString() {
    return "ServiceEntry[instance=%s, node=%s, suspicion=%s, stale=%s]"
        .formatted(instance, node, suspicion, stale);
  }
}
