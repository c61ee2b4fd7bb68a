package io.paceline.catalog.internal.snapshot;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.Hosts;
import io.paceline.common.internal.validation.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The implementation of {@link ServiceInstance.Builder}. It also sets the runtime state, which
 * registries and catalogs maintain: the node, the check results, the drain and the start time. Not
 * thread-safe.
 */
public abstract class InstanceBuilder implements ServiceInstance.Builder {
  private static final int NO_PORT = -1;

  // What the setters were given since the last build(), as opposed to what was copied.
  private List<String> givenTags = List.of();
  private Map<String, String> givenMeta = Map.of();
  private Map<String, HostAndPort> givenAddresses = Map.of();

  protected InstanceBuilder() {}

  /** Returns a builder for an instance of this service. */
  public static InstanceBuilder of(String service) {
    return (InstanceBuilder) ServiceInstance.builder(service);
  }

  /** Returns a builder initialized from the instance. */
  public static InstanceBuilder from(ServiceInstance instance) {
    return (InstanceBuilder) instance.toBuilder();
  }

  /** Initializes a new builder. */
  public InstanceBuilder withDefaults(String service) {
    return service(service)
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

  @Override
  public InstanceBuilder service(String value) {
    return setService(Names.require("service name", value));
  }

  @Override
  public InstanceBuilder id(String value) {
    return setId(Names.require("service id", value));
  }

  @Override
  public InstanceBuilder externalNode(NodeEntry value) {
    Names.require("node name", value.name());
    Hosts.require("node address", value.address());
    return setExternalNode(Optional.of(value));
  }

  @Override
  public InstanceBuilder address(String value) {
    return setAddress(
        Arguments.unlessEmpty("address", value).map(host -> Hosts.require("address", host)));
  }

  @Override
  public InstanceBuilder port(int value) {
    return setPort(Arguments.uint16("port", value));
  }

  @Override
  public InstanceBuilder taggedAddresses(Map<String, HostAndPort> value) {
    value.forEach((tag, at) -> Hosts.require("tagged address " + tag, at.host()));
    givenAddresses = merge(givenAddresses, value);
    return setTaggedAddresses(givenAddresses);
  }

  @Override
  public InstanceBuilder transport(Transport value) {
    return setTransport(value);
  }

  @Override
  public InstanceBuilder tags(List<String> value) {
    givenTags =
        List.copyOf(
            givenTags.isEmpty()
                ? value
                : Stream.concat(givenTags.stream(), value.stream()).toList());
    return setTags(givenTags);
  }

  @Override
  public InstanceBuilder tags(String... value) {
    return tags(List.of(value));
  }

  @Override
  public InstanceBuilder enableTagOverride(boolean value) {
    return setEnableTagOverride(value);
  }

  @Override
  public InstanceBuilder meta(Map<String, String> value) {
    givenMeta = merge(givenMeta, value);
    return setMeta(givenMeta);
  }

  @Override
  public InstanceBuilder meta(String key, String value) {
    Map<String, String> entry = Map.of(key, value);
    givenMeta = merge(givenMeta, entry);
    return setMeta(merge(meta(), entry));
  }

  protected abstract Map<String, String> meta();

  private static <V> Map<String, V> merge(Map<String, V> earlier, Map<String, V> later) {
    if (earlier.isEmpty()) {
      return OrderedMap.copyOf(later); // keeps a shared map shared
    }
    Map<String, V> all = new LinkedHashMap<>(earlier);
    all.putAll(later);
    return OrderedMap.copyOf(all);
  }

  @Override
  public InstanceBuilder weights(Weights value) {
    return setWeights(value);
  }

  @Override
  public InstanceBuilder zone(String value) {
    return setZone(Arguments.unlessEmpty("zone", value));
  }

  @Override
  public InstanceBuilder warmUp(Duration value) {
    return setWarmUp(Arguments.notNegative("warm-up", value));
  }

  @Override
  public ServiceInstance build() {
    if (externalNode().isPresent()) {
      setNode(externalNode().map(NodeEntry::name));
    }
    ServiceInstance instance = autoBuild();
    if (instance.port() == NO_PORT) {
      throw new IllegalArgumentException(
          "service " + instance.service() + " needs a port: call port(…), with 0 if it has none");
    }
    replacing();
    return instance;
  }

  /** Makes the next tags, metadata and tagged addresses replace those given so far. */
  public InstanceBuilder replacing() {
    givenTags = List.of();
    givenMeta = Map.of();
    givenAddresses = Map.of();
    return this;
  }

  // ---- Runtime state ----

  /**
   * Sets the node name. By default, it is filled in at registration. An empty string clears the
   * name. If an external node is set, its name takes precedence.
   */
  public InstanceBuilder node(String value) {
    return setNode(
        Arguments.unlessEmpty("node", value).map(name -> Names.require("node name", name)));
  }

  /** Marks the instance as draining until the given time, which is truncated to milliseconds. */
  public InstanceBuilder drainingUntil(Instant value) {
    return setDrainingUntil(Optional.of(Arguments.epochMillis("end of draining", value)));
  }

  /** Clears the draining state. */
  public InstanceBuilder notDraining() {
    return setDrainingUntil(Optional.empty());
  }

  /**
   * Sets the start of the warm-up, truncated to milliseconds. Default: the time of registration.
   */
  public InstanceBuilder startedAt(Instant value) {
    return setStartedAt(Optional.of(Arguments.epochMillis("start time", value)));
  }

  /** Clears the start of the warm-up. */
  public InstanceBuilder notStarted() {
    return setStartedAt(Optional.empty());
  }

  /** Sets the last results of the health checks. Default: none. */
  public InstanceBuilder checkReports(List<CheckReport> value) {
    return setChecks(List.copyOf(value));
  }

  /** Replaces the result with the same ID, or appends this one. */
  public InstanceBuilder putCheckReport(CheckReport check) {
    List<CheckReport> changed = new ArrayList<>(checks());
    changed.replaceAll(old -> old.id().equals(check.id()) ? check : old);
    if (!changed.contains(check)) {
      changed.add(check);
    }
    return checkReports(changed);
  }

  /** Removes the result with this ID, if there is one. */
  public InstanceBuilder removeCheckReport(String checkId) {
    return checkReports(checks().stream().filter(check -> !checkId.equals(check.id())).toList());
  }

  // Arguments are validated and copied in the public setters rather than in build(), which runs
  // for every check result and must stay cheap.

  protected abstract InstanceBuilder setService(String value);

  protected abstract InstanceBuilder setId(String value);

  protected abstract InstanceBuilder setNode(Optional<String> value);

  protected abstract InstanceBuilder setExternalNode(Optional<NodeEntry> value);

  protected abstract InstanceBuilder setAddress(Optional<String> value);

  protected abstract InstanceBuilder setPort(int value);

  protected abstract InstanceBuilder setTaggedAddresses(Map<String, HostAndPort> value);

  protected abstract InstanceBuilder setTransport(Transport value);

  protected abstract InstanceBuilder setTags(List<String> value);

  protected abstract InstanceBuilder setEnableTagOverride(boolean value);

  protected abstract InstanceBuilder setMeta(Map<String, String> value);

  protected abstract InstanceBuilder setWeights(Weights value);

  protected abstract InstanceBuilder setZone(Optional<String> value);

  protected abstract InstanceBuilder setDrainingUntil(Optional<Instant> value);

  protected abstract InstanceBuilder setWarmUp(Duration value);

  protected abstract InstanceBuilder setStartedAt(Optional<Instant> value);

  protected abstract InstanceBuilder setChecks(List<CheckReport> value);

  protected abstract Optional<NodeEntry> externalNode();

  protected abstract List<CheckReport> checks();

  protected abstract ServiceInstance autoBuild();
}
