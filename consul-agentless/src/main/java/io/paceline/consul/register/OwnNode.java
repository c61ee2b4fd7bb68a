package io.paceline.consul.register;

import io.netty.util.NetUtil;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.NodeChecks;
import io.paceline.common.validation.Names;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.NodeJson;
import io.paceline.consul.json.RegisterJson;
import io.paceline.consul.json.ServiceJson;
import io.paceline.consul.json.SessionJson;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.mapping.ServiceMeta;
import io.paceline.consul.settings.RegistrationConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the JSON of this process's node, services and checks for Consul's catalog. Fields that the
 * servers do not support are omitted.
 */
public final class OwnNode {
  /** The fields that may be omitted if the servers are too old to know them. */
  static final Set<String> DROPPABLE =
      Set.of("SessionName", "Weights", "TaggedAddresses", "Interval", "Timeout");

  private final RegistrationConfig config;
  private final NodeIdentity identity;
  private final Predicate<String> knowsField;
  private String address;
  private Map<String, String> userMeta;
  private boolean passing;
  private boolean described;

  /**
   * Creates the node. The predicate tells whether the servers support a field in {@link
   * #DROPPABLE}.
   */
  public OwnNode(RegistrationConfig config, Predicate<String> knowsField) {
    this.config = config;
    this.address = config.address();
    this.userMeta = config.meta();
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
   * process then needs no session and no liveness check.
   */
  boolean isManagedByServers() {
    return config.lanPoolNode().isPresent();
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
    return knowsField.test("SessionName");
  }

  /**
   * Returns whether a node in the catalog belongs to this process, or to a previous run. Members of
   * two clusters can have the same name, and then derive the same ID. In the LAN pool, a node
   * belongs to the member with the same name; see {@link PoolClaim}.
   */
  public boolean isOurs(String nodeName, String nodeId, Map<String, String> meta) {
    return isManagedByServers()
        ? Names.equal(name(), nodeName)
        : id().equals(nodeId)
            && config.member().equals(meta.get("member"))
            && config.cluster().equals(meta.get("gossip"));
  }

  /**
   * Returns the address as the catalog has it. The leader rewrites the node of a pool member every
   * minute unless an IPv6 address is in the canonical form (RFC 5952).
   */
  String catalogAddress() {
    byte[] ip = NetUtil.createByteArrayFromIpAddressString(address);
    return ip != null && isManagedByServers() ? NetUtil.bytesToIpAddress(ip) : address;
  }

  /** Returns whether a node in the catalog has this node's addresses and metadata. */
  boolean matches(NodeJson found, long incarnation) {
    Map<String, String> tagged = taggedAddresses();
    Map<String, String> meta = new HashMap<>(found.meta());
    meta.remove("consul-version"); // newer servers add it themselves
    return found.address().equals(catalogAddress())
        && meta.equals(meta(incarnation))
        && (tagged == null || tagged.equals(found.taggedAddresses()));
  }

  /**
   * Returns whether the node of a pool member still lacks its metadata and tagged addresses, which
   * the servers do not know when they create it.
   */
  boolean needsDescription() {
    return isManagedByServers() && !described;
  }

  void setDescribed(boolean value) {
    described = value;
  }

  private @Nullable Map<String, String> taggedAddresses() {
    return knowsField.test("TaggedAddresses")
        ? NodeJson.taggedAddresses(catalogAddress(), config.taggedAddresses())
        : null;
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

  private Map<String, String> meta(long incarnation) {
    Map<String, String> meta = new TreeMap<>(userMeta);
    if (isManagedByServers()) {
      meta.put("consul-network-segment", ""); // every Consul agent adds it
      return meta;
    }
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
        taggedAddresses(),
        meta(incarnation),
        instance == null ? null : service(instance),
        /* check= */ null,
        checks,
        /* skipNodeUpdate= */ false);
  }

  /**
   * Returns a request that describes a LAN pool member's node. An existing node keeps its ID,
   * because the servers reject a different ID while the node is healthy. A new node gets the {@code
   * serfHealth} check, which makes the servers responsible for the node.
   */
  RegisterJson poolRegistration(NodeJson found) {
    boolean isNew = found.id().isEmpty();
    return new RegisterJson(
        isNew ? id() : found.id(),
        name(),
        catalogAddress(),
        /* datacenter= */ null,
        taggedAddresses(),
        meta(0),
        /* service= */ null,
        isNew ? CheckJson.forServers(name(), "", "", NodeChecks.SERF_HEALTH) : null,
        List.of(),
        /* skipNodeUpdate= */ false);
  }

  /**
   * Returns a register request that leaves an existing node unchanged. If the servers have lost the
   * node, they create it from this request. The metadata then shows that the node is ours, and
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

  /**
   * Returns the liveness check. A new check is critical until the session exists. The servers then
   * mark it as passing. If they are too old to do so, this process marks it instead.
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

  /** Converts instances to this node's service and check entries. */
  public NodeEntries entries(Collection<ServiceInstance> instances) {
    return NodeEntries.of(instances, livenessId());
  }

  /** Returns the checks of one of the {@link #entries}. */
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
    return knowsField.test("Interval") && knowsField.test("Timeout")
        ? report.definition().map(check::withTimesOf).orElse(check)
        : check;
  }
}
