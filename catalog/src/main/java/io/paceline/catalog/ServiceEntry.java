package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import java.net.InetSocketAddress;
import java.net.URI;

/** A service instance and the node it runs on. Corresponds to Consul's service entry. */
@AutoValue
public abstract class ServiceEntry {

  ServiceEntry() {}

  /**
   * Creates an entry, filling in the instance's node name if it is missing. Intended for catalog
   * implementations.
   */
  public static ServiceEntry of(
      ServiceInstance instance, NodeEntry node, SuspicionLevel suspicion) {
    ServiceInstance placed =
        instance.node().isPresent()
            ? instance
            : InstanceBuilder.from(instance).node(node.name()).build();
    return new AutoValue_ServiceEntry(placed, node, suspicion);
  }

  /** Creates an entry whose owner is not suspected of having failed. */
  public static ServiceEntry of(ServiceInstance instance, NodeEntry node) {
    return of(instance, node, SuspicionLevel.NONE);
  }

  /** Returns the instance as published by its owner. */
  public abstract ServiceInstance instance();

  /** Returns the node that the instance runs on. */
  public abstract NodeEntry node();

  /** Returns how strongly the instance's owner is suspected of having failed. */
  public abstract SuspicionLevel suspicion();

  /** Returns whether the instance's owner is suspected of having failed. */
  public boolean isSuspect() {
    return suspicion() != SuspicionLevel.NONE;
  }

  /**
   * Returns the address to connect to: the instance's address if it has one, or the node's address
   * otherwise.
   */
  public String address() {
    return instance().address().orElse(node().address());
  }

  /** Returns the port to use with {@link #address}. */
  public int port() {
    return instance().port();
  }

  /**
   * Returns the address and the port as a socket address. If the address is a host name, this
   * method blocks to resolve it, and the result is unresolved if that fails.
   */
  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(address(), port());
  }

  /**
   * Returns the instance's root URI, such as {@code http://10.0.0.5:8080/} or {@code
   * http://[fd00::5]:8080/}. Add a path with {@link URI#resolve(String)}.
   *
   * @throws IllegalArgumentException if the scheme or the address cannot be part of a URI
   */
  public URI uri(String scheme) {
    return URI.create(scheme + "://" + HostAndPort.of(address(), port()) + "/");
  }

  /**
   * Returns a one-line summary for logs, such as {@code web/web-1 at 10.0.0.1:80 on a (passing,
   * suspect)}.
   */
  @Override
  public final String toString() {
    String flags = isSuspect() ? ", suspect" : "";
    return instance().describe("at " + HostAndPort.of(address(), port()), flags);
  }
}
