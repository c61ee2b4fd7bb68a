package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.Hosts;
import io.paceline.common.internal.validation.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One running copy of a service, as its owner describes it. Only the name and the port are
 * required:
 * <!-- JavadocSnippets#instance -->
 *
 * <pre>{@code
 * ServiceInstance orders =
 *     ServiceInstance.builder("orders")
 *         .port(8080)
 *         .tags("v2")
 *         .meta(Map.of("path", "/api"))
 *         .build();
 * HealthCheck check = HealthCheck.http("http://127.0.0.1:8080/healthz").build();
 * paceline.register(orders, check);
 * }</pre>
 *
 * <p>A lookup returns each instance in a {@link ServiceEntry}, which adds its node and the address
 * to connect to. An instance's identity in a cluster is {@code (node, id)}. Immutable.
 */
@AutoValue
public abstract class ServiceInstance {
  private static final int NO_PORT = -1;

  ServiceInstance() {}

  /**
   * Returns a builder for an instance of this service; see {@link Builder#service} for valid names.
   */
  public static Builder builder(String service) {
    return new AutoValue_ServiceInstance.Builder()
        .service(service)
        .setId(service)
        .setPort(NO_PORT)
        .setTaggedAddresses(Map.of())
        .setTransport(Transport.TCP)
        .setTags(List.of())
        .setEnableTagOverride(false)
        .setMeta(Map.of())
        .setWeights(Weights.DEFAULT)
        .setWarmUp(Duration.ZERO)
        .setChecks(List.of());
  }

  /** Returns a builder initialized from this instance. */
  public abstract Builder toBuilder();

  /** Returns the service's name, which need not be a DNS label. */
  public abstract String service();

  /** Returns the ID, which is unique among the owner's instances. */
  public abstract String id();

  /** Returns the name of the instance's node. It is always present after registration. */
  public abstract Optional<String> node();

  /** Returns the instance's node if it is external to the cluster, as with a managed database. */
  public abstract Optional<NodeEntry> externalNode();

  /**
   * Returns the IP address or host name that was registered, or empty if the instance uses its
   * node's address. To connect, use {@link ServiceEntry#address} and {@link ServiceEntry#port}.
   */
  public abstract Optional<String> address();

  /** Returns the port, or 0 for a service without one. */
  public abstract int port();

  /** Returns additional addresses, keyed by a tag such as {@code wan}. */
  public abstract Map<String, HostAndPort> taggedAddresses();

  /** Returns whether the service uses TCP or UDP. */
  public abstract Transport transport();

  /** Returns free-form labels, in the order given. */
  public abstract List<String> tags();

  /**
   * Returns Consul's {@code EnableTagOverride}, which lets other programs change the tags in
   * Consul's catalog. It has no effect on gossip.
   */
  public abstract boolean enableTagOverride();

  /**
   * Returns the key-value metadata (service meta in Consul), in the order given. DNS publishes it
   * in the instance's TXT record, except for keys that suggest a secret, such as {@code password}.
   */
  public abstract Map<String, String> meta();

  /** Returns the instance's share of the traffic. */
  public abstract Weights weights();

  /**
   * Returns the instance's failure domain, which lets callers prefer instances in their own zone.
   */
  public abstract Optional<String> zone();

  /** Returns when the instance's drain time ends, or empty if it is not draining. */
  public abstract Optional<Instant> drainingUntil();

  /** Returns the time over which the instance's weight ramps up. */
  public abstract Duration warmUp();

  /**
   * Returns the warm-up start time. If the instance has a warm-up period, this defaults to the
   * registration time.
   */
  public abstract Optional<Instant> startedAt();

  /** Returns the last results of the instance's health checks. */
  public abstract List<CheckReport> checks();

  /** Returns the worst status of the instance's checks, or passing if it has none. */
  public HealthStatus health() {
    HealthStatus worst = HealthStatus.PASSING;
    // Use an indexed loop to avoid allocating an iterator during lookups.
    for (int i = 0; i < checks().size(); i++) {
      worst = worst.worse(checks().get(i).status());
    }
    return worst;
  }

  /** Returns the last result of the check with this id. */
  public Optional<CheckReport> check(String checkId) {
    return checks().stream().filter(check -> check.id().equals(checkId)).findFirst();
  }

  /** Returns a one-line summary for logs, such as {@code web/web-1 at 10.0.0.1:80 (passing)}. */
  @Override
  public final String toString() {
    return describe(
        address().map(host -> "at " + HostAndPort.of(host, port())).orElse("at port " + port()),
        "");
  }

  /**
   * Describes the instance. Metadata and checks are omitted, because they can be long and may hold
   * secrets.
   */
  final String describe(String location, String flags) {
    return "%s %s%s (%s%s%s)"
        .formatted(
            id().equals(service()) ? id() : service() + "/" + id(),
            location,
            node().map(name -> " on " + name).orElse(""),
            health().text(),
            drainingUntil().isPresent() ? ", draining" : "",
            flags);
  }

  /**
   * A builder for {@link ServiceInstance}. A setter throws {@link IllegalArgumentException} for an
   * invalid value. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets the service name, which must be 1 to 255 bytes long and contain no control characters.
     * Does not change the ID.
     */
    public Builder service(String value) {
      return setService(Names.require("service name", value));
    }

    /**
     * Sets the ID, which must be 1 to 255 bytes long and contain no control characters. Default:
     * the service name.
     */
    public Builder id(String value) {
      return setId(Names.require("service id", value));
    }

    /**
     * Sets the node name. By default, it is filled in at registration. An empty string clears the
     * name. If an external node is set, its name takes precedence.
     */
    public Builder node(String value) {
      return setNode(
          Arguments.unlessEmpty("node", value).map(name -> Names.require("node name", name)));
    }

    /**
     * Places the instance on a node that is not a cluster member. The node is also added to the
     * catalog, and must have an address.
     */
    public Builder externalNode(NodeEntry value) {
      Names.require("node name", value.name());
      Hosts.require("node address", value.address());
      return setExternalNode(Optional.of(value));
    }

    /**
     * Sets the IP address or host name, without a scheme, port or path. An empty string restores
     * the default, which is the node's address.
     */
    public Builder address(String value) {
      return setAddress(
          Arguments.unlessEmpty("address", value).map(host -> Hosts.require("address", host)));
    }

    /** Sets the port, from 0 to 65535. It is required, so use 0 for a service without a port. */
    public Builder port(int value) {
      return setPort(Arguments.uint16("port", value));
    }

    /**
     * Sets additional addresses, keyed by tag. Each host must be an IP address or a host name.
     * Default: none.
     */
    public Builder taggedAddresses(Map<String, HostAndPort> value) {
      value.forEach((tag, at) -> Hosts.require("tagged address " + tag, at.host()));
      return setTaggedAddresses(OrderedMap.copyOf(value));
    }

    /** Sets the transport protocol. Default: TCP. */
    public Builder transport(Transport value) {
      return setTransport(value);
    }

    /** Sets the tags that clients can use to filter instances. Default: none. */
    public Builder tags(List<String> value) {
      return setTags(List.copyOf(value));
    }

    /** Sets the tags that clients can use to filter instances. Default: none. */
    public Builder tags(String... value) {
      return tags(List.of(value));
    }

    /** Sets {@link ServiceInstance#enableTagOverride()}. Default: false. */
    public Builder enableTagOverride(boolean value) {
      return setEnableTagOverride(value);
    }

    /**
     * Sets the key-value metadata, which any DNS client can read; see {@link
     * ServiceInstance#meta()}. Default: none.
     */
    public Builder meta(Map<String, String> value) {
      return setMeta(OrderedMap.copyOf(value));
    }

    /** Sets the instance's share of the traffic. Default: {@link Weights#DEFAULT}. */
    public Builder weights(Weights value) {
      return setWeights(value);
    }

    /** Sets the failure domain. An empty string restores the default, which is an unknown zone. */
    public Builder zone(String value) {
      return setZone(Arguments.unlessEmpty("zone", value));
    }

    /** Marks the instance as draining until the given time, which is truncated to milliseconds. */
    public Builder drainingUntil(Instant value) {
      return setDrainingUntil(Optional.of(Arguments.epochMillis("end of draining", value)));
    }

    /** Clears the draining state. */
    public Builder notDraining() {
      return setDrainingUntil(Optional.empty());
    }

    /** Sets the time over which the weight ramps up. It must not be negative. Default: zero. */
    public Builder warmUp(Duration value) {
      return setWarmUp(Arguments.notNegative("warm-up", value));
    }

    /**
     * Sets the start of the warm-up, truncated to milliseconds. Default: the time of registration.
     */
    public Builder startedAt(Instant value) {
      return setStartedAt(Optional.of(Arguments.epochMillis("start time", value)));
    }

    /**
     * Sets the last results of health checks that run elsewhere. To have Paceline run a {@link
     * io.paceline.catalog.registry.HealthCheck}, pass it to {@code register} instead. Default:
     * none.
     */
    public Builder checkReports(List<CheckReport> value) {
      return setChecks(List.copyOf(value));
    }

    /** Replaces the result with the same ID, or appends this one. */
    public Builder putCheckReport(CheckReport check) {
      List<CheckReport> changed = new ArrayList<>(checks());
      changed.replaceAll(old -> old.id().equals(check.id()) ? check : old);
      if (!changed.contains(check)) {
        changed.add(check);
      }
      return checkReports(changed);
    }

    /** Removes the result with this ID, if there is one. */
    public Builder removeCheckReport(String checkId) {
      return checkReports(checks().stream().filter(check -> !checkId.equals(check.id())).toList());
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

    // Arguments are validated and copied in the public setters rather than in build(), which runs
    // for every check result and must stay cheap.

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
