package io.paceline.consul.register;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.NodeChecks;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.RegisterJson;
import io.paceline.consul.json.ServiceJson;
import io.paceline.consul.json.SessionJson;
import io.paceline.consul.json.TxnOpJson;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.mapping.ServiceMeta;
import io.paceline.consul.settings.RegistrationConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the JSON of this process's node, services and checks for Consul's catalog. Fields that the
 * servers do not support are omitted.
 */
public final class OwnNode {
  /** The fields that may be omitted if the servers are too old to know them. */
  static final Set<String> DROPPABLE = Set.of("SessionName", "Weights", "TaggedAddresses");

  private final RegistrationConfig config;
  private final NodeIdentity identity;
  private final Predicate<String> knowsField;
  private String address;
  private boolean passing;

  /**
   * Creates the node. The predicate tells whether the servers know a field of {@link #DROPPABLE}.
   */
  public OwnNode(RegistrationConfig config, Predicate<String> knowsField) {
    this.config = config;
    this.address = config.address();
    this.identity = new NodeIdentity(config.node(), config.nodeId());
    this.knowsField = knowsField;
  }

  String name() {
    return identity.name();
  }

  public String id() {
    return identity.id();
  }

  /**
   * Returns whether the servers manage the node, as they do for a member of their LAN pool. This
   * process then writes only services.
   */
  boolean isManagedByServers() {
    return config.lanPoolNode().isPresent();
  }

  String address() {
    return address;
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
    return knowsField.test("SessionName");
  }

  /**
   * Returns whether a node in the catalog belongs to this process, or to an earlier run. Members of
   * two clusters can have the same name, and then derive the same ID.
   */
  public boolean isOurs(String nodeId, Map<String, String> meta) {
    return id().equals(nodeId)
        && (isManagedByServers()
            || (config.member().equals(meta.get("member"))
                && config.cluster().equals(meta.get("gossip"))));
  }

  /**
   * Sets the status with which the liveness check is written. A passing check must stay passing,
   * because a critical one would end the sessions of applications.
   */
  void setPassing(boolean livenessPassing) {
    passing = livenessPassing;
  }

  boolean isPassing() {
    return passing;
  }

  Map<String, String> meta(long incarnation) {
    Map<String, String> meta = new LinkedHashMap<>();
    meta.put("agentless", "paceline");
    meta.put("member", config.member());
    meta.put("gossip", config.cluster());
    meta.put("incarnation", Long.toString(incarnation));
    return meta;
  }

  /**
   * Returns a request that registers the node, its liveness, and possibly a service with its
   * checks.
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
        knowsField.test("TaggedAddresses") ? Map.of("lan", address()) : null,
        meta(incarnation),
        instance == null ? null : service(instance),
        /* check= */ null,
        checks,
        /* skipNodeUpdate= */ false);
  }

  /**
   * Returns a request that registers the node as the servers do for a member of their LAN pool. The
   * check {@code serfHealth} makes them responsible for it: they mark it critical or remove it.
   */
  RegisterJson poolRegistration() {
    CheckJson alive =
        CheckJson.forServers(
            name(), livenessId(), "Serf Health Status", HealthStatus.PASSING, null);
    return new RegisterJson(
        id(),
        name(),
        address(),
        null,
        null,
        null,
        null,
        alive,
        List.of(),
        /* skipNodeUpdate= */ false);
  }

  /**
   * Returns a register request that leaves an existing node unchanged. If the servers have lost the
   * node, they create it from this request. Its metadata then shows that it is ours, and
   * incarnation 0 shows that it must be written again.
   */
  RegisterJson update(ServiceInstance instance) {
    return update(service(instance), checks(instance));
  }

  RegisterJson update(CheckJson check) {
    return update(null, List.of(check));
  }

  private RegisterJson update(@Nullable ServiceJson service, List<CheckJson> checks) {
    return new RegisterJson(
        isManagedByServers() ? null : id(),
        name(),
        address(),
        null,
        null,
        isManagedByServers() ? null : meta(0),
        service,
        null,
        checks,
        /* skipNodeUpdate= */ true);
  }

  /** Returns the operations of a transaction that write a service with its checks. */
  List<TxnOpJson> operations(ServiceInstance instance) {
    List<TxnOpJson> operations = new ArrayList<>();
    operations.add(TxnOpJson.set(name(), service(instance)));
    checks(instance).forEach(check -> operations.add(TxnOpJson.set(check)));
    return operations;
  }

  /**
   * Returns the liveness check. A new check is critical until the session exists. Then the servers
   * turn it passing, or this process does if they are too old for that.
   */
  private CheckJson liveness() {
    return CheckJson.forServers(
        name(),
        livenessId(),
        "liveness of " + config.member(),
        passing ? HealthStatus.PASSING : HealthStatus.CRITICAL,
        isSessionBacked() ? sessionName() : null);
  }

  /** Returns whether the liveness check is missing or not passing, if this process maintains it. */
  boolean isLivenessLost(List<CheckJson> found) {
    return !isManagedByServers()
        && found.stream()
            .noneMatch(
                check -> check.checkId().equals(livenessId()) && check.is(HealthStatus.PASSING));
  }

  /**
   * Returns whether the liveness check passes although no session backs it, as it does on old
   * servers.
   */
  boolean isPassingWithoutSession(List<CheckJson> found) {
    return !isLivenessLost(found)
        && found.stream()
            .noneMatch(
                check -> check.checkId().equals(livenessId()) && "session".equals(check.type()));
  }

  SessionJson.Create session() {
    return new SessionJson.Create(
        name(),
        sessionName(),
        config.sessionTtl().toMillis() + "ms",
        /* behavior= */ "delete",
        /* lockDelay= */ "0s",
        /* nodeChecks= */ List.of(),
        /* checks= */ List.of()); // the default is serfHealth, which this node lacks
  }

  public ServiceJson service(ServiceInstance instance) {
    return ServiceJson.forServers(instance, ServiceMeta.write(instance), knowsField);
  }

  /** Arranges instances on this node. */
  public NodeEntries entries(Collection<ServiceInstance> instances) {
    return NodeEntries.of(instances, livenessId());
  }

  /** Returns the checks of one of the {@link #entries}. */
  public List<CheckJson> checks(ServiceInstance instance) {
    return instance.checks().stream()
        .map(check -> CheckJson.forServers(name(), instance.id(), instance.service(), check))
        .toList();
  }

  public List<CheckJson> nodeChecks(NodeEntries entries) {
    return entries.nodeChecks().values().stream()
        .map(check -> CheckJson.forServers(name(), "", "", NodeChecks.unmark(check)))
        .toList();
  }
}
