package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.collect.OrderedMap;
import io.paceline.validation.Arguments;
import io.paceline.validation.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One running copy of a service; immutable. Its identity in a cluster is {@code (node, id)}. */
@AutoValue
public abstract class ServiceInstance {
  private static final int NO_PORT = -1;

  ServiceInstance() {}

  /** A builder for an instance of this service; see {@link Builder#service} for valid names. */
  public static Builder builder(String service) {
    return new AutoValue_ServiceInstance.Builder()
        .service(service)
        .setId(service)
        .setPort(NO_PORT)
        .setTaggedAddresses(Map.of())
        .setTransport(Transport.TCP)
        .setTags(List.of())
        .setEnableTagOverride(false)
        .setAttributes(TxtAttributes.NONE)
        .setMeta(Map.of())
        .setWeights(Weights.DEFAULT)
        .setWarmUp(Duration.ZERO)
        .setChecks(List.of());
  }

  /** A builder initialized from this instance. */
  public abstract Builder toBuilder();

  /** The service's name, which need not be a DNS label. */
  public abstract String service();

  /** The id, unique among the owner's instances. */
  public abstract String id();

  /** The name of its node. Always present after registration. */
  public abstract Optional<String> node();

  /** Its node, if that runs no member: for instance a managed database. */
  public abstract Optional<NodeEntry> externalNode();

  /**
   * Returns the IP address or host name that was registered; absent if the instance is at its
   * node's address. To connect, use {@link ServiceEntry#address} and {@link ServiceEntry#port}.
   */
  public abstract Optional<String> address();

  /** The port; 0 is legal in SRV records. */
  public abstract int port();

  /** Further addresses by tag, for instance {@code wan}. */
  public abstract Map<String, HostAndPort> taggedAddresses();

  /** TCP or UDP. */
  public abstract Transport transport();

  /** Free-form labels, in the order given. */
  public abstract List<String> tags();

  /** Consul's flag of this name. It has no effect on gossip, where only the owner writes. */
  public abstract boolean enableTagOverride();

  /** The contents of its TXT record (RFC 6763 section 6). */
  public abstract TxtAttributes attributes();

  /** Consul's service meta: key-value metadata, which DNS does not show by default. */
  public abstract Map<String, String> meta();

  /** Its share of the traffic. */
  public abstract Weights weights();

  /** Its failure domain, for zone preference. */
  public abstract Optional<String> zone();

  /** Present if new work should go elsewhere; existing work is finished until this time. */
  public abstract Optional<Instant> drainingUntil();

  /** The time over which its weight ramps up. */
  public abstract Duration warmUp();

  /** The start of the warm-up. Registration fills it in if there is a warm-up. */
  public abstract Optional<Instant> startedAt();

  /** The last results of its health checks. */
  public abstract List<CheckReport> checks();

  /** The worst status of its checks; passing if it has none. */
  public HealthStatus health() {
    HealthStatus worst = HealthStatus.PASSING;
    for (int i = 0; i < checks().size(); i++) { // lookups call this, and an iterator would allocate
      worst = worst.worse(checks().get(i).status());
    }
    return worst;
  }

  /** The last result of the check with this id. */
  public Optional<CheckReport> check(String checkId) {
    return checks().stream().filter(check -> check.id().equals(checkId)).findFirst();
  }

  /** Not thread-safe. A setter throws {@link IllegalArgumentException} for an invalid value. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** 1 to 255 bytes without control characters. Does not change the id. */
    public Builder service(String value) {
      return setService(Names.require("service name", value));
    }

    /** 1 to 255 bytes without control characters; the service's name by default. */
    public Builder id(String value) {
      return setId(Names.require("service id", value));
    }

    /** Filled in on registration. An empty text clears it; an external node overrides it. */
    public Builder node(String value) {
      return setNode(
          Arguments.unlessEmpty("node", value).map(name -> Names.require("node name", name)));
    }

    /** Places the instance on a node that runs no member, and adds that node to the catalog. */
    public Builder externalNode(NodeEntry value) {
      Names.require("node name", value.name());
      return setExternalNode(Optional.of(value));
    }

    /** IP address or host name. An empty text restores the default, the node's address. */
    public Builder address(String value) {
      return setAddress(Arguments.unlessEmpty("address", value));
    }

    /** 0 to 65535; required. 0 is for a service without a port. */
    public Builder port(int value) {
      return setPort(Arguments.uint16("port", value));
    }

    /** Further addresses by tag; none by default. */
    public Builder taggedAddresses(Map<String, HostAndPort> value) {
      return setTaggedAddresses(OrderedMap.copyOf(value));
    }

    /** TCP by default. */
    public Builder transport(Transport value) {
      return setTransport(value);
    }

    /** Free-form labels; none by default. */
    public Builder tags(List<String> value) {
      return setTags(List.copyOf(value));
    }

    /** Free-form labels; none by default. */
    public Builder tags(String... value) {
      return tags(List.of(value));
    }

    /** Consul's flag of this name; false by default. */
    public Builder enableTagOverride(boolean value) {
      return setEnableTagOverride(value);
    }

    /** The contents of the TXT record; empty by default. */
    public Builder attributes(TxtAttributes value) {
      return setAttributes(value);
    }

    /** The contents of the TXT record, as keys with text values. */
    public Builder attributes(Map<String, String> value) {
      return attributes(TxtAttributes.of(value));
    }

    /** Key-value metadata; none by default. */
    public Builder meta(Map<String, String> value) {
      return setMeta(OrderedMap.copyOf(value));
    }

    /** Share of the traffic; {@link Weights#DEFAULT} by default. */
    public Builder weights(Weights value) {
      return setWeights(value);
    }

    /** The failure domain. An empty text restores the default, an unknown zone. */
    public Builder zone(String value) {
      return setZone(Arguments.unlessEmpty("zone", value));
    }

    /** Drains until this time, truncated to milliseconds; not draining by default. */
    public Builder drainingUntil(Instant value) {
      return setDrainingUntil(Optional.of(Arguments.epochMillis("end of draining", value)));
    }

    /** Cancels the draining. */
    public Builder notDraining() {
      return setDrainingUntil(Optional.empty());
    }

    /** The time over which the weight ramps up; not negative, and zero by default. */
    public Builder warmUp(Duration value) {
      return setWarmUp(Arguments.notNegative("warm-up", value));
    }

    /** The start of the warm-up, truncated to milliseconds; by default the time of registration. */
    public Builder startedAt(Instant value) {
      return setStartedAt(Optional.of(Arguments.epochMillis("start time", value)));
    }

    /** Last results of health checks that run elsewhere; none by default. */
    public Builder checks(List<CheckReport> value) {
      return setChecks(List.copyOf(value));
    }

    /** Replaces the check with the same id, or appends this one. */
    public Builder putCheck(CheckReport check) {
      List<CheckReport> changed = new ArrayList<>(checks());
      changed.replaceAll(old -> old.id().equals(check.id()) ? check : old);
      if (!changed.contains(check)) {
        changed.add(check);
      }
      return checks(changed);
    }

    /** Removes the check with this id, if there is one. */
    public Builder removeCheck(String checkId) {
      return checks(checks().stream().filter(check -> !checkId.equals(check.id())).toList());
    }

    /**
     * Builds the instance.
     *
     * @throws IllegalArgumentException if the port was not set
     */
    public ServiceInstance build() {
      if (externalNode().isPresent()) {
        setNode(externalNode().map(NodeEntry::name));
      }
      ServiceInstance instance = autoBuild();
      if (instance.port() == NO_PORT) {
        throw new IllegalArgumentException(
            "service " + instance.service() + " needs a port: call port(…), with 0 if it has none");
      }
      return instance;
    }

    // The public setters validate and copy, so that build() need not: it runs at each result of a
    // check.

    abstract Builder setService(String value);

    abstract Builder setId(String value);

    abstract Builder setNode(Optional<String> value);

    abstract Builder setExternalNode(Optional<NodeEntry> value);

    abstract Builder setAddress(Optional<String> value);

    abstract Builder setPort(int value);

    abstract Builder setTaggedAddresses(Map<String, HostAndPort> value);

    abstract Builder setTransport(Transport value);

    abstract Builder setTags(List<String> value);

    abstract Builder setEnableTagOverride(boolean value);

    abstract Builder setAttributes(TxtAttributes value);

    abstract Builder setMeta(Map<String, String> value);

    abstract Builder setWeights(Weights value);

    abstract Builder setZone(Optional<String> value);

    abstract Builder setDrainingUntil(Optional<Instant> value);

    abstract Builder setWarmUp(Duration value);

    abstract Builder setStartedAt(Optional<Instant> value);

    abstract Builder setChecks(List<CheckReport> value);

    abstract Optional<NodeEntry> externalNode();

    abstract List<CheckReport> checks();

    abstract ServiceInstance autoBuild();
  }
}
