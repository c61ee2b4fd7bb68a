package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.Hosts;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node that hosts service instances: either a gossip cluster member or a node in the Consul
 * catalog.
 */
@AutoValue
public abstract class NodeEntry {

  NodeEntry() {}

  /** Returns a builder for a node with the given IP address or host name. */
  public static Builder builder(String name, String address, String datacenter) {
    return new AutoValue_NodeEntry.Builder()
        .name(name)
        .address(address)
        .dc(datacenter)
        .meta(Map.of())
        .taggedAddresses(Map.of())
        .checks(List.of())
        .crashed(false);
  }

  /** Returns a builder that is initialized with this node's values. */
  public abstract Builder toBuilder();

  /** Returns the node's name, which is unique in its datacenter. */
  public abstract String name();

  /** Returns the Consul node ID, a UUID. Empty for gossip members, which are identified by name. */
  public abstract Optional<String> id();

  /**
   * Returns the IP address or host name. It is empty for a node whose address in Consul's catalog
   * is neither.
   */
  public abstract String address();

  /** Returns the node's datacenter. For a member, this is its {@code dc} tag. */
  public abstract String dc();

  /** Returns the node's metadata. For a member, these are its tags. */
  public abstract Map<String, String> meta();

  /** Returns Consul's tagged addresses, for example {@code wan}. */
  public abstract Map<String, String> taggedAddresses();

  /**
   * Returns the node-level checks, including any maintenance check. The list may be empty for a
   * node with instances, because each instance carries a copy of these checks.
   */
  public abstract List<CheckReport> checks();

  /**
   * Returns whether the node is a member that seems to have crashed, but has not been declared dead
   * yet. Its instances are omitted, and their services are stale.
   */
  public abstract boolean crashed();

  /** Returns a one-line summary for logs, such as {@code a at 10.0.0.1 in dc1}. */
  @Override
  public final String toString() {
    return name() + " at " + address() + " in " + dc() + (crashed() ? " (crashed)" : "");
  }

  /** A builder for {@link NodeEntry}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Sets Consul's node ID. If it is unset or empty, the node has no ID. */
    public Builder id(String value) {
      return id(Arguments.unlessEmpty("id", value));
    }

    /** Replaces the IP address or host name. */
    public abstract Builder address(String value);

    /** Sets the metadata. Default: none. */
    public abstract Builder meta(Map<String, String> value);

    /** Sets the additional IP addresses or host names, keyed by tag. Default: none. */
    public abstract Builder taggedAddresses(Map<String, String> value);

    /** Sets {@link NodeEntry#crashed()}. Default: false. */
    public abstract Builder crashed(boolean value);

    /** Sets the node-level checks. Default: none. */
    public abstract Builder checks(List<CheckReport> value);

    /**
     * Builds the immutable node, with copies of the maps and the list.
     *
     * @throws IllegalArgumentException if an address is neither an IP address nor a host name
     */
    public NodeEntry build() {
      if (!address().isEmpty()) {
        Hosts.require("node address", address());
      }
      taggedAddresses().forEach((tag, host) -> Hosts.require("tagged address " + tag, host));
      return meta(OrderedMap.copyOf(meta()))
          .taggedAddresses(OrderedMap.copyOf(taggedAddresses()))
          .checks(List.copyOf(checks()))
          .autoBuild();
    }

    abstract Builder name(String value);

    abstract Builder id(Optional<String> value);

    abstract Builder dc(String value);

    abstract String address();

    abstract Map<String, String> meta();

    abstract Map<String, String> taggedAddresses();

    abstract List<CheckReport> checks();

    abstract NodeEntry autoBuild();
  }
}
