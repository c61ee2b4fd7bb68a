package io.paceline.consul.register;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.NodeChecks;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.RegisterJson;
import io.paceline.consul.json.ServiceJson;
import io.paceline.consul.json.SessionJson;
import io.paceline.consul.json.TxnOpJson;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.mapping.ServiceMeta;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of this process's node, services and checks, as Consul's catalog wants it. A field that
 * the servers turned out not to know is left out.
 */
public final class OwnNode {
  /** What may be left out for a server that is older than the field. */
  static final Set<String> DROPPABLE = Set.of("SessionName", "Weights", "TaggedAddresses");

  private final RegistrationConfig config;
  private final NodeIdentity identity;
  private final Predicate<String> knowsField;
  private String address;
  private boolean passing;

  /**
   * @param knowsField whether the servers know a field of {@link #DROPPABLE}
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

  /** Whether the servers manage the node, for a LAN pool member. We then write only services. */
  boolean isServers() {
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

  /** Whether the servers turn the liveness critical when the session ends. */
  boolean isSessionBacked() {
    return knowsField.test("SessionName");
  }

  /**
   * Whether a node in the catalog belongs to this process, or to an earlier run. Members of two
   * clusters can have the same name, and then derive the same ID.
   */
  public boolean isOurs(String nodeId, Map<String, String> meta) {
    return id().equals(nodeId)
        && (isServers()
            || (config.member().equals(meta.get("member"))
                && config.cluster().equals(meta.get("gossip"))));
  }

  /** A liveness that is passing stays so: a critical one would end the sessions of applications. */
  void setPassing(boolean livenessPassing) {
    passing = livenessPassing;
  }

  boolean isPassing() {
    return passing;
  }

  Map<String, String> meta(long incarnation) {
    Map<String, String> meta = new LinkedHashMap<>(config.nodeMeta());
    meta.put("agentless", "paceline");
    meta.put("member", config.member());
    meta.put("gossip", config.cluster());
    meta.put("incarnation", Long.toString(incarnation));
    return meta;
  }

  /** A register request: the node, its liveness, and possibly a service with its checks. */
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
   * A register request that leaves the node as it is. If the servers have lost the node, they
   * create it from this request: the meta then shows that it is ours, and the incarnation 0 that it
   * must be written again.
   */
  RegisterJson update(ServiceInstance instance) {
    return update(service(instance), checks(instance));
  }

  RegisterJson update(CheckJson check) {
    return update(null, List.of(check));
  }

  private RegisterJson update(@Nullable ServiceJson service, List<CheckJson> checks) {
    return new RegisterJson(
        isServers() ? null : id(),
        name(),
        address(),
        null,
        null,
        isServers() ? null : meta(0),
        service,
        null,
        checks,
        /* skipNodeUpdate= */ true);
  }

  /** A service with its checks as operations of a transaction. */
  List<TxnOpJson> operations(ServiceInstance instance) {
    List<TxnOpJson> operations = new ArrayList<>();
    operations.add(TxnOpJson.set(name(), service(instance)));
    checks(instance).forEach(check -> operations.add(TxnOpJson.set(check)));
    return operations;
  }

  /**
   * A new check is critical until the session exists. Then the servers turn it passing, or this
   * process does if they are too old for that.
   */
  private CheckJson liveness() {
    return CheckJson.forServers(
        name(),
        livenessId(),
        "liveness of " + config.member(),
        passing ? HealthStatus.PASSING : HealthStatus.CRITICAL,
        isSessionBacked() ? sessionName() : null);
  }

  /** Whether the liveness check is missing or not passing, if this process maintains it. */
  boolean isLivenessLost(List<CheckJson> found) {
    return !isServers()
        && found.stream()
            .noneMatch(
                check -> check.checkId().equals(livenessId()) && check.is(HealthStatus.PASSING));
  }

  /** Whether the liveness check passes although no session backs it, as it does on old servers. */
  boolean isPassingByOwnWord(List<CheckJson> found) {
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
        /* checks= */ List.of()); // else: serfHealth, which this node does not have
  }

  public ServiceJson service(ServiceInstance instance) {
    return ServiceJson.forServers(instance, ServiceMeta.write(instance), knowsField);
  }

  /** Arranges instances on this node. */
  public NodeEntries entries(Collection<ServiceInstance> instances) {
    return NodeEntries.of(instances, livenessId());
  }

  /** The checks of one of the {@link #entries}. */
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
