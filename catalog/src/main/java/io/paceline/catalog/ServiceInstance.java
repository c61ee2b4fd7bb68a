package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import io.paceline.collect.OrderedMap;
import io.paceline.validation.Arguments;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One running copy of a service; immutable. Its identity in a cluster is {@code (node, id)}. */
public final class ServiceInstance {
  private final InstanceFields fields;

  private ServiceInstance(InstanceFields fields) {
    this.fields = fields;
  }

  /** A builder for an instance of this service; see {@link Builder#service} for valid names. */
  public static Builder builder(String service) {
    return new Builder(service);
  }

  /** A builder initialized from this instance. */
  public Builder toBuilder() {
    return new Builder(fields);
  }

  /** The service's name, which need not be a DNS label. */
  public String service() {
    return fields.service();
  }

  /** The id, unique among the owner's instances. */
  public String id() {
    return fields.id();
  }

  /** The name of its node. Always present after registration. */
  public Optional<String> node() {
    return fields.node();
  }

  /** Its node, if that runs no member: for instance a managed database. */
  public Optional<NodeEntry> externalNode() {
    return fields.externalNode();
  }

  /** Its own IP address or host name. {@link ServiceEntry#address} falls back to the node's. */
  public Optional<String> address() {
    return fields.address();
  }

  /** The port; 0 is legal in SRV records. */
  public int port() {
    return fields.port();
  }

  /** Further addresses by tag, for instance {@code wan}. */
  public Map<String, TaggedAddress> taggedAddresses() {
    return fields.taggedAddresses();
  }

  /** TCP or UDP. */
  public Transport transport() {
    return fields.transport();
  }

  /** Free-form labels, in the order given. */
  public List<String> tags() {
    return fields.tags();
  }

  /** Consul's flag of this name. It has no effect on gossip, where only the owner writes. */
  public boolean enableTagOverride() {
    return fields.enableTagOverride();
  }

  /** The contents of its TXT record (RFC 6763 section 6). */
  public TxtAttributes attributes() {
    return fields.attributes();
  }

  /** Consul's service meta: key-value metadata, which DNS does not show by default. */
  public Map<String, String> meta() {
    return fields.meta();
  }

  /** Its share of the traffic. */
  public Weights weights() {
    return fields.weights();
  }

  /** Its failure domain, for zone preference. */
  public Optional<String> zone() {
    return fields.zone();
  }

  /** Present if new work should go elsewhere; existing work is finished until this time. */
  public Optional<Instant> drainingUntil() {
    return fields.drainingUntil();
  }

  /** The time over which its weight ramps up. */
  public Duration warmUp() {
    return fields.warmUp();
  }

  /** The start of the warm-up. Registration fills it in if there is a warm-up. */
  public Optional<Instant> startedAt() {
    return fields.startedAt();
  }

  /** The last results of its health checks. */
  public List<CheckReport> checks() {
    return fields.checks();
  }

  /** The worst status of its checks; passing if it has none. */
  public HealthStatus health() {
    HealthStatus worst = HealthStatus.PASSING;
    for (CheckReport check : checks()) {
      worst = worst.worse(check.status());
    }
    return worst;
  }

  /** The last result of the check with this id. */
  public Optional<CheckReport> check(String checkId) {
    return checks().stream().filter(check -> check.id().equals(checkId)).findFirst();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof ServiceInstance that && fields.equals(that.fields));
  }

  @Override
  public int hashCode() {
    return fields.hashCode();
  }

  @Override
  public String toString() {
    return fields.toString().replaceFirst("\\w+", "ServiceInstance");
  }

  /** Not thread-safe. A setter throws {@link IllegalArgumentException} for an invalid value. */
  public static final class Builder {
    private String service;
    private String id;
    private Optional<String> node = Optional.empty();
    private Optional<NodeEntry> externalNode = Optional.empty();
    private Optional<String> address = Optional.empty();
    private int port;
    private Map<String, TaggedAddress> taggedAddresses = Map.of();
    private Transport transport = Transport.TCP;
    private List<String> tags = List.of();
    private boolean enableTagOverride;
    private TxtAttributes attributes = TxtAttributes.NONE;
    private Map<String, String> meta = Map.of();
    private Weights weights = Weights.DEFAULT;
    private Optional<String> zone = Optional.empty();
    private Optional<Instant> drainingUntil = Optional.empty();
    private Duration warmUp = Duration.ZERO;
    private Optional<Instant> startedAt = Optional.empty();
    private List<CheckReport> checks = List.of();

    private Builder(String service) {
      this.service = Arguments.name("service name", service);
      this.id = service;
    }

    private Builder(InstanceFields from) {
      service = from.service();
      id = from.id();
      node = from.node();
      externalNode = from.externalNode();
      address = from.address();
      port = from.port();
      taggedAddresses = from.taggedAddresses();
      transport = from.transport();
      tags = from.tags();
      enableTagOverride = from.enableTagOverride();
      attributes = from.attributes();
      meta = from.meta();
      weights = from.weights();
      zone = from.zone();
      drainingUntil = from.drainingUntil();
      warmUp = from.warmUp();
      startedAt = from.startedAt();
      checks = from.checks();
    }

    /** 1 to 255 bytes without control characters. Does not change the id. */
    public Builder service(String value) {
      service = Arguments.name("service name", value);
      return this;
    }

    /** 1 to 255 bytes without control characters; the service's name by default. */
    public Builder id(String value) {
      id = Arguments.name("service id", value);
      return this;
    }

    /** Filled in on registration. An empty text clears it; an external node overrides it. */
    public Builder node(String value) {
      node = Arguments.unlessEmpty("node", value).map(name -> Arguments.name("node name", name));
      return this;
    }

    /** Places the instance on a node that runs no member, and adds that node to the catalog. */
    public Builder externalNode(NodeEntry value) {
      Arguments.name("node name", value.name());
      externalNode = Optional.of(value);
      return this;
    }

    /** IP address or host name. An empty text restores the default, the node's address. */
    public Builder address(String value) {
      address = Arguments.unlessEmpty("address", value);
      return this;
    }

    /** 0 to 65535; 0 by default. */
    public Builder port(int value) {
      port = Arguments.uint16("port", value);
      return this;
    }

    /** Further addresses by tag; none by default. */
    public Builder taggedAddresses(Map<String, TaggedAddress> value) {
      taggedAddresses = OrderedMap.copyOf(value);
      return this;
    }

    /** TCP by default. */
    public Builder transport(Transport value) {
      transport = requireNonNull(value, "transport");
      return this;
    }

    /** Free-form labels; none by default. */
    public Builder tags(List<String> value) {
      tags = List.copyOf(value);
      return this;
    }

    /** Free-form labels; none by default. */
    public Builder tags(String... value) {
      return tags(List.of(value));
    }

    /** Consul's flag of this name; false by default. */
    public Builder enableTagOverride(boolean value) {
      enableTagOverride = value;
      return this;
    }

    /** The contents of the TXT record; empty by default. */
    public Builder attributes(TxtAttributes value) {
      attributes = requireNonNull(value, "attributes");
      return this;
    }

    /** The contents of the TXT record, as keys with text values. */
    public Builder attributes(Map<String, String> value) {
      return attributes(TxtAttributes.of(value));
    }

    /** Key-value metadata; none by default. */
    public Builder meta(Map<String, String> value) {
      meta = OrderedMap.copyOf(value);
      return this;
    }

    /** Share of the traffic; {@link Weights#DEFAULT} by default. */
    public Builder weights(Weights value) {
      weights = requireNonNull(value, "weights");
      return this;
    }

    /** The failure domain. An empty text restores the default, an unknown zone. */
    public Builder zone(String value) {
      zone = Arguments.unlessEmpty("zone", value);
      return this;
    }

    /** Drains until this time, truncated to milliseconds; not draining by default. */
    public Builder drainingUntil(Instant value) {
      drainingUntil = Optional.of(Arguments.epochMillis("end of draining", value));
      return this;
    }

    /** Cancels the draining. */
    public Builder notDraining() {
      drainingUntil = Optional.empty();
      return this;
    }

    /** The time over which the weight ramps up; not negative, and zero by default. */
    public Builder warmUp(Duration value) {
      warmUp = Arguments.notNegative("warm-up", value);
      return this;
    }

    /** The start of the warm-up, truncated to milliseconds; by default the time of registration. */
    public Builder startedAt(Instant value) {
      startedAt = Optional.of(Arguments.epochMillis("start time", value));
      return this;
    }

    /** Last results of health checks that run elsewhere; none by default. */
    public Builder checks(List<CheckReport> value) {
      checks = List.copyOf(value);
      return this;
    }

    /** Replaces the check with the same id, or appends this one. */
    public Builder putCheck(CheckReport check) {
      List<CheckReport> changed = new ArrayList<>(checks);
      changed.replaceAll(old -> old.id().equals(check.id()) ? check : old);
      if (!changed.contains(check)) {
        changed.add(check);
      }
      return checks(changed);
    }

    /** Removes the check with this id, if there is one. */
    public Builder removeCheck(String checkId) {
      return checks(checks.stream().filter(check -> !checkId.equals(check.id())).toList());
    }

    /** Builds the instance. */
    public ServiceInstance build() {
      return new ServiceInstance(
          new InstanceFields(
              service,
              id,
              externalNode.isPresent() ? externalNode.map(NodeEntry::name) : node,
              externalNode,
              address,
              port,
              taggedAddresses,
              transport,
              tags,
              enableTagOverride,
              attributes,
              meta,
              weights,
              zone,
              drainingUntil,
              warmUp,
              startedAt,
              checks));
    }
  }
}
