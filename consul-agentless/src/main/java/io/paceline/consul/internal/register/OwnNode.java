package io.paceline.consul.internal.register;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.NodeJson;
import io.paceline.consul.internal.json.RegisterJson;
import io.paceline.consul.internal.json.ServiceJson;
import io.paceline.consul.internal.json.SessionJson;
import io.paceline.consul.internal.mapping.NodeIdentity;
import io.paceline.consul.internal.mapping.ServiceMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the JSON that represents this process's node, services and checks in the Consul catalog.
 */
public final class OwnNode {
  private final NodeDescription config;
  private final NodeIdentity identity;
  private String address;
  private Map<String, String> userMeta;
  private long generation;
  private boolean passing;
  private boolean sessionBacked = true;

  public OwnNode(NodeDescription config) {
    this.config = config;
    this.address = config.address();
    this.userMeta = config.meta();
    this.identity = new NodeIdentity(config.node(), config.nodeId());
  }

  String name() {
    return identity.name();
  }

  public String id() {
    return identity.id();
  }

  String address() {
    return address;
  }

  Map<String, String> userMeta() {
    return userMeta;
  }

  void setUserMeta(Map<String, String> value) {
    userMeta = value;
  }

  void moveTo(String value) {
    address = value;
  }

  public String livenessId() {
    return config.livenessCheck();
  }

  String sessionName() {
    return config.sessionName();
  }

  /** Returns whether the servers turn the liveness check critical when the session ends. */
  boolean isSessionBacked() {
    return sessionBacked;
  }

  /** Records that the servers are too old for session checks. */
  void onSessionCheckIgnored() {
    sessionBacked = false;
  }

  /**
   * Returns whether a catalog node belongs to this process, or to another with its name and
   * cluster, such as a previous run. The ID alone is not enough, because members with the same name
   * in different clusters derive the same ID.
   */
  public boolean isOurs(String nodeId, Map<String, String> meta) {
    return id().equals(nodeId)
        && config.member().equals(meta.get("member"))
        && config.cluster().equals(meta.get("gossip"));
  }

  /** Returns this process's {@linkplain NodeIdentity#meta generation}. */
  long generation() {
    return generation;
  }

  void setGeneration(long value) {
    generation = value;
  }

  /** Returns whether a node exists in the catalog, and another generation has written it. */
  boolean isOfOtherGeneration(NodeJson found) {
    return !found.node().isEmpty()
        && !Long.toString(generation).equals(found.meta().get("generation"));
  }

  /** Returns whether a node in the catalog has this node's addresses and metadata. */
  boolean matches(NodeJson found, long incarnation) {
    Map<String, String> meta = new HashMap<>(found.meta());
    meta.remove("consul-version"); // added by newer servers
    return found.address().equals(address)
        && meta.equals(meta(incarnation))
        && taggedAddresses().equals(found.taggedAddresses());
  }

  /** Returns the node as a catalog would list it. */
  public NodeEntry toEntry(String datacenter) {
    return NodeEntry.builder(name(), address, datacenter).id(id()).meta(meta(0)).build();
  }

  private Map<String, String> taggedAddresses() {
    return NodeJson.taggedAddresses(address, config.taggedAddresses());
  }

  /**
   * Sets the status to write for the liveness check. Unless it is critical, it must be rewritten as
   * passing, because a critical status would invalidate application sessions.
   */
  void setPassing(boolean livenessPassing) {
    passing = livenessPassing;
  }

  boolean isPassing() {
    return passing;
  }

  private Map<String, String> meta(long incarnation) {
    Map<String, String> meta = new TreeMap<>(userMeta);
    meta.putAll(NodeIdentity.meta(config.member(), config.cluster(), generation, incarnation));
    return meta;
  }

  /**
   * Returns a request that registers the node, its liveness check, and optionally a service with
   * its checks.
   */
  RegisterJson registration(long incarnation, @Nullable ServiceInstance instance) {
    List<CheckJson> checks = new ArrayList<>(List.of(liveness()));
    if (instance != null) {
      checks.addAll(checks(instance));
    }
    return new RegisterJson(
        id(),
        name(),
        address(),
        /* datacenter= */ null,
        taggedAddresses(),
        meta(incarnation),
        instance == null ? null : service(instance),
        /* check= */ null,
        checks,
        /* skipNodeUpdate= */ false);
  }

  /**
   * Returns a register request that leaves an existing node unchanged. If the servers have lost the
   * node, they recreate it from this request. In that case, the metadata identifies the node as
   * ours, and incarnation 0 signals that it needs to be rewritten.
   */
  RegisterJson update(ServiceInstance instance) {
    return update(service(instance), checks(instance));
  }

  RegisterJson update(CheckJson check) {
    return update(null, List.of(check));
  }

  private RegisterJson update(@Nullable ServiceJson service, List<CheckJson> checks) {
    return new RegisterJson(
        id(),
        name(),
        address(),
        null,
        null,
        meta(0),
        service,
        null,
        checks,
        /* skipNodeUpdate= */ true);
  }

  /**
   * Returns the liveness check. A new check starts out critical, and the servers mark it passing
   * once the session is created. With older servers, this process has to mark it passing itself.
   */
  private CheckJson liveness() {
    return CheckJson.forServers(
        name(),
        livenessId(),
        "liveness of " + config.member(),
        passing ? HealthStatus.PASSING : HealthStatus.CRITICAL,
        isSessionBacked() ? sessionName() : null);
  }

  /** Returns whether the liveness check is missing or not passing. */
  boolean isLivenessLost(List<CheckJson> found) {
    return found.stream()
        .noneMatch(check -> check.checkId().equals(livenessId()) && check.is(HealthStatus.PASSING));
  }

  /** Returns whether the liveness check is passing, or has only a peer's warning. */
  boolean isAlive(List<CheckJson> found) {
    return found.stream()
        .anyMatch(
            check -> check.checkId().equals(livenessId()) && !check.is(HealthStatus.CRITICAL));
  }

  /**
   * Returns whether the liveness check is passing without being backed by a session. This happens
   * on older servers.
   */
  boolean isPassingWithoutSession(List<CheckJson> found) {
    return !isLivenessLost(found)
        && found.stream()
            .noneMatch(
                check -> check.checkId().equals(livenessId()) && "session".equals(check.type()));
  }

  SessionJson.Create session(Duration ttl) {
    return new SessionJson.Create(
        name(),
        sessionName(),
        ttl.toMillis() + "ms",
        /* behavior= */ "delete",
        /* lockDelay= */ "0s",
        /* nodeChecks= */ List.of(),
        // Pass empty check lists, because the default is serfHealth and this node has no such
        // check.
        /* checks= */ List.of());
  }

  public ServiceJson service(ServiceInstance instance) {
    return ServiceJson.forServers(instance, ServiceMeta.write(instance));
  }

  /** Converts instances to this node's service and check entries. */
  public NodeEntries entries(Collection<ServiceInstance> instances) {
    return NodeEntries.of(instances, livenessId());
  }

  /** Returns the checks for an instance taken from {@link #entries}. */
  public List<CheckJson> checks(ServiceInstance instance) {
    return instance.checks().stream()
        .map(check -> check(instance.id(), instance.service(), check))
        .toList();
  }

  public List<CheckJson> nodeChecks(NodeEntries entries) {
    return entries.nodeChecks().values().stream()
        .map(check -> check("", "", NodeChecks.unmark(check)))
        .toList();
  }

  private CheckJson check(String serviceId, String service, CheckReport report) {
    CheckJson check = CheckJson.forServers(name(), serviceId, service, report);
    return report.definition().map(check::withTimesOf).orElse(check);
  }
}
