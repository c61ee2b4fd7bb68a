package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import io.paceline.collect.OrderedMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The node that instances live on: a member of the gossip cluster, or a node of Consul's catalog.
 */
public final class NodeEntry {
  private final String name;
  private final String id;
  private final String address;
  private final String datacenter;
  private final Map<String, String> meta;
  private final Map<String, String> taggedAddresses;
  private final List<CheckReport> checks;

  private NodeEntry(Builder builder) {
    name = builder.name;
    id = builder.id;
    address = builder.address;
    datacenter = builder.datacenter;
    meta = builder.meta;
    taggedAddresses = builder.taggedAddresses;
    checks = builder.checks;
  }

  /** A builder for a node at an IP address or host name. */
  public static Builder builder(String name, String address, String datacenter) {
    return new Builder(name, address, datacenter);
  }

  /** A builder initialized from this node. */
  public Builder toBuilder() {
    return new Builder(name, address, datacenter)
        .id(id)
        .meta(meta)
        .taggedAddresses(taggedAddresses)
        .checks(checks);
  }

  /** The name, unique in its datacenter. */
  public String name() {
    return name;
  }

  /** Consul's node ID, a UUID. A member has none: its name identifies it. */
  public Optional<String> id() {
    return id.isEmpty() ? Optional.empty() : Optional.of(id);
  }

  /** The IP address or host name. */
  public String address() {
    return address;
  }

  /** The datacenter; for a member, its {@code dc} tag. */
  public String datacenter() {
    return datacenter;
  }

  /** Key-value metadata; for a member, its tags. */
  public Map<String, String> meta() {
    return meta;
  }

  /** Consul's tagged addresses, for instance {@code wan}. */
  public Map<String, String> taggedAddresses() {
    return taggedAddresses;
  }

  /** The checks of an external node. The checks of other nodes are only in their instances. */
  public List<CheckReport> checks() {
    return checks;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof NodeEntry that
            && name.equals(that.name)
            && id.equals(that.id)
            && address.equals(that.address)
            && datacenter.equals(that.datacenter)
            && meta.equals(that.meta)
            && taggedAddresses.equals(that.taggedAddresses)
            && checks.equals(that.checks));
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, id, address, datacenter, meta, taggedAddresses, checks);
  }

  @Override
  public String toString() {
    return "NodeEntry[name=%s, id=%s, address=%s, datacenter=%s, meta=%s, taggedAddresses=%s, checks=%s]"
        .formatted(name, id, address, datacenter, meta, taggedAddresses, checks);
  }

  /** Builds a node. Not thread-safe. */
  public static final class Builder {
    private final String name;
    private String id = "";
    private String address;
    private final String datacenter;
    private Map<String, String> meta = Map.of();
    private Map<String, String> taggedAddresses = Map.of();
    private List<CheckReport> checks = List.of();

    private Builder(String name, String address, String datacenter) {
      this.name = requireNonNull(name, "name");
      this.address = requireNonNull(address, "address");
      this.datacenter = requireNonNull(datacenter, "datacenter");
    }

    /** Consul's node ID; empty for none, the default. */
    public Builder id(String value) {
      id = requireNonNull(value, "id");
      return this;
    }

    /** Replaces the IP address or host name. */
    public Builder address(String value) {
      address = requireNonNull(value, "address");
      return this;
    }

    /** Key-value metadata; none by default. */
    public Builder meta(Map<String, String> value) {
      meta = OrderedMap.copyOf(value);
      return this;
    }

    /** Further addresses by tag; none by default. */
    public Builder taggedAddresses(Map<String, String> value) {
      taggedAddresses = OrderedMap.copyOf(value);
      return this;
    }

    /** The checks that a catalog shows for an external node; none by default. */
    public Builder checks(List<CheckReport> value) {
      checks = List.copyOf(value);
      return this;
    }

    /** Builds the immutable node. */
    public NodeEntry build() {
      return new NodeEntry(this);
    }
  }
}
