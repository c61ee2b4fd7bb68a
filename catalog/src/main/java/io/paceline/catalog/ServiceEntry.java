package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import java.net.InetSocketAddress;
import java.net.URI;

/** An instance together with its node, as a catalog shows it (Consul's service entry). */
@AutoValue
public abstract class ServiceEntry {

  ServiceEntry() {}

  /** An instance on its node, for implementations of a catalog. Fills in a missing node name. */
  public static ServiceEntry of(ServiceInstance instance, NodeEntry node, Suspicion suspicion) {
    ServiceInstance placed =
        instance.node().isPresent() ? instance : instance.toBuilder().node(node.name()).build();
    return new AutoValue_ServiceEntry(placed, node, suspicion, false);
  }

  /** An entry whose owner is not suspected. */
  public static ServiceEntry of(ServiceInstance instance, NodeEntry node) {
    return of(instance, node, Suspicion.NONE);
  }

  /** The instance, as its owner describes it. */
  public abstract ServiceInstance instance();

  /** The node that the instance runs on. */
  public abstract NodeEntry node();

  /** How strongly the owner is currently suspected. */
  public abstract Suspicion suspicion();

  /** Whether the owner is suspected. */
  public boolean suspect() {
    return suspicion() != Suspicion.NONE;
  }

  /** Whether this is the last known state of an instance in a stale {@link RemoteDatacenter}. */
  public abstract boolean isStale();

  /** The same entry, marked stale, for implementations of a catalog. */
  public ServiceEntry asStale() {
    return new AutoValue_ServiceEntry(instance(), node(), suspicion(), true);
  }

  /** Returns the address to connect to: the instance's own address, or else that of its node. */
  public String address() {
    return instance().address().orElse(node().address());
  }

  /** Returns the port to connect to, at {@link #address}. */
  public int port() {
    return instance().port();
  }

  /**
   * The address and the port, for a socket. If the address is a host name, this blocks to resolve
   * it, and the result is unresolved if that fails.
   */
  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(address(), port());
  }

  /**
   * The instance's root, such as {@code http://10.0.0.5:8080/} or {@code http://[fd00::5]:8080/}.
   * Add a path with {@link URI#resolve(String)}.
   *
   * @throws IllegalArgumentException if the scheme or the address cannot be part of a URI
   */
  public URI uri(String scheme) {
    return URI.create(scheme + "://" + HostAndPort.of(address(), port()) + "/");
  }
}
