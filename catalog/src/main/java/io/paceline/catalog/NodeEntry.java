package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.collect.OrderedMap;
import io.paceline.validation.Arguments;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The node that instances live on: a member of the gossip cluster, or a node of Consul's catalog.
 */
@AutoValue
public abstract class NodeEntry {

  NodeEntry() {}

  /** A builder for a node at an IP address or host name. */
  public static Builder builder(String name, String address, String datacenter) {
    return new AutoValue_NodeEntry.Builder()
        .name(name)
        .address(address)
        .datacenter(datacenter)
        .meta(Map.of())
        .taggedAddresses(Map.of())
        .checks(List.of())
        .crashed(false);
  }

  /** A builder initialized from this node. */
  public abstract Builder toBuilder();

  /** The name, unique in its datacenter. */
  public abstract String name();

  /** Consul's node ID, a UUID. A member has none: its name identifies it. */
  public abstract Optional<String> id();

  /** The IP address or host name. */
  public abstract String address();

  /** The datacenter; for a member, its {@code dc} tag. */
  public abstract String datacenter();

  /** Key-value metadata; for a member, its tags. */
  public abstract Map<String, String> meta();

  /** Consul's tagged addresses, for instance {@code wan}. */
  public abstract Map<String, String> taggedAddresses();

  /** The checks of an external node. The checks of other nodes are only in their instances. */
  public abstract List<CheckReport> checks();

  /**
   * Whether it is a member with evidence of a crash, which is not declared dead yet. Its instances
   * are omitted, and their services are stale.
   */
  public abstract boolean crashed();

  /** Builds a node. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Consul's node ID; empty for none, the default. */
    public Builder id(String value) {
      return id(Arguments.unlessEmpty("id", value));
    }

    /** Replaces the IP address or host name. */
    public abstract Builder address(String value);

    /** Key-value metadata; none by default. */
    public abstract Builder meta(Map<String, String> value);

    /** Further addresses by tag; none by default. */
    public abstract Builder taggedAddresses(Map<String, String> value);

    /** See {@link NodeEntry#crashed()}; false by default. */
    public abstract Builder crashed(boolean value);

    /** The checks that a catalog shows for an external node; none by default. */
    public abstract Builder checks(List<CheckReport> value);

    /** Builds the immutable node, with copies of the maps and the list. */
    public NodeEntry build() {
      return meta(OrderedMap.copyOf(meta()))
          .taggedAddresses(OrderedMap.copyOf(taggedAddresses()))
          .checks(List.copyOf(checks()))
          .autoBuild();
    }

    abstract Builder name(String value);

    abstract Builder id(Optional<String> value);

    abstract Builder datacenter(String value);

    abstract Map<String, String> meta();

    abstract Map<String, String> taggedAddresses();

    abstract List<CheckReport> checks();

    abstract NodeEntry autoBuild();
  }
}
