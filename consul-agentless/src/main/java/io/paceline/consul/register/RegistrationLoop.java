package io.paceline.consul.register;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.client.Backoff;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.json.NodeJson;
import io.paceline.consul.json.NodeServicesJson;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs this process's desired state to the catalog (Consul: anti-entropy). Three tasks are
 * scheduled independently: renewing the session, writing changes, and comparing the catalog with
 * the desired state. Time is a parameter, requests block, one thread owns it.
 *
 * <p>Unchanged entries are not rewritten; only the comparison (30 s ± 20 %) detects their loss. It
 * uses a stale read and confirms differences with the leader, because a follower may lack the last
 * write.
 *
 * <p>Failed tasks are retried indefinitely, with backoff. Other processes may have lost their
 * entries too, so a repair waits for a random part of the time that {@code expectedProcesses} need
 * at 100 writes per second.
 */
public final class RegistrationLoop {
  private static final Logger log = LoggerFactory.getLogger(RegistrationLoop.class);

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);
  private static final Duration BACKOFF_LONGEST = Duration.ofSeconds(30);
  private static final long VERIFY_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long LEFTOVER_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long SPREAD_PER_PROCESS_NANOS = Duration.ofMillis(10).toNanos();
  private static final long SPREAD_MAX_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long START_SPREAD_MAX_NANOS = Duration.ofSeconds(5).toNanos();

  private final ServerGroup servers;
  private final RegistrationConfig config;
  private final OwnNode node;
  private final NodeWriter writer;
  private final Session session;
  private final Backoff backoff;
  private final Backoff verifyBackoff;
  private final Cancellation cancellation = new Cancellation();

  private Map<String, ServiceInstance> wanted = new LinkedHashMap<>();
  private final Map<String, ServiceInstance> written = new LinkedHashMap<>();

  /** Instances that the servers rejected. They are not retried until they change. */
  private final Map<String, Refused> refused = new LinkedHashMap<>();

  private boolean claimed;
  private boolean nodeWritten;
  private long incarnation;
  private long writeAt;
  private long verifyAt;
  private @Nullable String problem;

  /** A rejected instance and the server's error. */
  public record Refused(ServiceInstance instance, ConsulException reason) {}

  public RegistrationLoop(ServerGroup servers, RegistrationConfig config, long nowNanos) {
    this.servers = servers;
    this.config = config;
    this.node = new OwnNode(config, servers::knowsField);
    this.writer = new NodeWriter(servers, node, servers.requestDeadline(), cancellation);
    this.session = new Session(servers, node, config.sessionTtl(), cancellation);
    this.backoff = new Backoff(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    this.verifyBackoff = new Backoff(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    this.writeAt = nowNanos + spread(START_SPREAD_MAX_NANOS);
    this.verifyAt = nowNanos + verifyInterval();
  }

  /** Sets the desired instances, by ID. */
  public void want(Map<String, ServiceInstance> instances) {
    wanted = new LinkedHashMap<>(instances);
  }

  /**
   * Sets the node's desired address. The node is then claimed and written again, which keeps its
   * session and its services. The servers do that themselves for a member of their LAN pool.
   */
  public void wantAddress(String address) {
    if (!address.equals(node.address())) {
      node.moveTo(address);
      claimed &= node.isServers();
      nodeWritten &= node.isServers();
    }
  }

  /** Runs the due tasks and returns the next deadline. */
  public long tick(long nowNanos) {
    renew(nowNanos);
    if (nodeWritten && nowNanos - verifyAt >= 0) {
      verifyOrRetry(nowNanos);
    }
    if (isDirty() && nowNanos - writeAt >= 0) {
      writeOrRetry(nowNanos);
    }
    return next(nowNanos);
  }

  private void renew(long now) {
    boolean due = session.isHeld() && now - session.renewAt() >= 0;
    session.renewIfDue(now);
    if (due && !session.isHeld()) {
      loseNode(now);
    } else if (due && nodeWritten && seemsDead()) {
      verifyAt = now; // rather than at its time, up to 36 s from now
    }
  }

  /**
   * Whether a peer has turned our liveness critical. A real server keeps the session then, although
   * it lists the check, so that the renewal alone does not tell.
   */
  private boolean seemsDead() {
    try {
      return node.isLivenessLost(writer.readChecks(ReadConsistency.STALE));
    } catch (ConsulException e) {
      return false; // the comparison will tell
    }
  }

  private long next(long now) {
    long next = now + VERIFY_NANOS;
    next = isDirty() ? earlier(next, writeAt) : next;
    next = nodeWritten ? earlier(next, verifyAt) : next;
    return session.isHeld() ? earlier(next, session.renewAt()) : next;
  }

  private static long earlier(long a, long b) {
    return a - b < 0 ? a : b;
  }

  private boolean isDirty() {
    return !hasNode() || !changed().isEmpty() || !removed().isEmpty();
  }

  private List<ServiceInstance> changed() {
    List<ServiceInstance> changed = new ArrayList<>();
    for (ServiceInstance instance : wanted.values()) {
      Refused no = refused.get(instance.id());
      boolean known = instance.equals(written.get(instance.id()));
      if (!known && (no == null || !no.instance().equals(instance))) {
        changed.add(instance);
      }
    }
    return changed;
  }

  private List<String> removed() {
    return written.keySet().stream().filter(id -> !wanted.containsKey(id)).toList();
  }

  private void writeOrRetry(long now) {
    try {
      write(now);
      backoff.reset();
      problem = null;
    } catch (ConsulException e) {
      claimed &= nodeWritten; // the node may change before the next attempt
      noticeFailure(e);
      writeAt = now + retryAfter(e, backoff);
    }
  }

  private void write(long now) throws ConsulException {
    verifyAt = nodeWritten ? verifyAt : now + verifyInterval();
    if (!claimed) {
      dropLeftovers(now, claim(writer));
    }
    for (String id : removed()) {
      writer.removeService(id);
      written.remove(id);
    }
    List<ServiceInstance> changed = changed();
    try {
      writeChanged(changed);
      changed.forEach(instance -> written.put(instance.id(), instance));
    } catch (ConsulException e) {
      if (changed.isEmpty() || e.kind() == Kind.UNREACHABLE || e.kind() == Kind.CANCELLED) {
        throw e;
      }
      writeOneByOne(changed); // so that one bad service does not keep the others out
    }
    if (!hasNode()) {
      openSession(now);
    }
  }

  /**
   * Deals with the services that a claimed node has, and that are no longer wanted. On a dead node
   * they must go before it is alive again. On one that has stayed alive through a restart, their
   * applications get a short time to register them again.
   */
  private void dropLeftovers(long now, Set<String> found) throws ConsulException {
    List<String> leftovers = found.stream().filter(id -> !wanted.containsKey(id)).toList();
    if (node.isServers() || node.wasFoundPassing()) {
      verifyAt = leftovers.isEmpty() ? verifyAt : now + LEFTOVER_NANOS;
    } else {
      for (String id : leftovers) {
        writer.removeService(id);
      }
    }
  }

  private void writeChanged(List<ServiceInstance> changed) throws ConsulException {
    if (!nodeWritten) {
      writer.writeAll(incarnation, changed);
      nodeWritten = true;
    } else {
      writer.writeServices(changed);
    }
  }

  private void writeOneByOne(List<ServiceInstance> changed) throws ConsulException {
    if (!nodeWritten) {
      writer.writeAll(incarnation, List.of());
      nodeWritten = true;
    }
    ConsulException retry = null;
    for (ServiceInstance instance : changed) {
      try {
        writer.writeServices(List.of(instance));
        written.put(instance.id(), instance);
      } catch (ConsulException e) {
        retry = e;
        if (e.kind() == Kind.REJECTED) {
          refused.put(instance.id(), new Refused(instance, e));
          log.warn("could not register service {}: {}", instance.id(), e.getMessage());
        }
      }
    }
    if (retry != null && retry.kind() != Kind.REJECTED) {
      throw retry;
    }
  }

  /**
   * Checks whether the node belongs to an earlier run, which is replaced, or to another process.
   *
   * @return the IDs of the services that it has
   */
  private Set<String> claim(NodeWriter reader) throws ConsulException {
    NodeServicesJson stored = reader.readNode(ReadConsistency.CONSISTENT);
    NodeJson found = stored.node();
    boolean exists = !found.node().isEmpty();
    if (node.isServers() && !exists) {
      throw new ConsulException(
          Kind.NOT_FOUND, "the servers have no node " + node.name() + " in their pool yet");
    }
    if (exists && !node.isOurs(found)) {
      throw new ConsulException(
          Kind.DENIED, "node " + node.name() + " belongs to another process; not changing it");
    }
    node.onClaimed(exists && !node.isServers() && isLivenessPassing(reader));
    incarnation = Math.max(incarnation, NodeIdentity.incarnation(found.meta())) + 1;
    claimed = true;
    return stored.services().keySet();
  }

  private void openSession(long now) throws ConsulException {
    session.open(now);
    if (isLivenessPassing(writer)) {
      return;
    }
    if (node.isSessionBacked()) {
      // A session of an earlier run may be there whose check was turned critical; or the server is
      // too old to know what it has just stored.
      session.destroy();
      session.open(now);
      if (!isLivenessPassing(writer)) {
        servers.dropField("SessionName");
      }
    }
    if (!node.isSessionBacked()) {
      writer.writeAll(incarnation, List.of());
    }
  }

  private boolean isLivenessPassing(NodeWriter reader) throws ConsulException {
    return !node.isLivenessLost(reader.readChecks(ReadConsistency.CONSISTENT));
  }

  private void verifyOrRetry(long now) {
    try {
      Drift drift = drift(ReadConsistency.STALE);
      if (!drift.isNone()) {
        repair(now, drift(ReadConsistency.CONSISTENT));
      }
      verifyBackoff.reset();
      problem = isDirty() ? problem : null;
      verifyAt = now + verifyInterval();
    } catch (ConsulException e) {
      noticeFailure(e);
      verifyAt = now + retryAfter(e, verifyBackoff);
    }
  }

  private Drift drift(ReadConsistency consistency) throws ConsulException {
    return Drift.between(
        node,
        incarnation,
        written.values(),
        writer.readNode(consistency),
        writer.readChecks(consistency));
  }

  private void repair(long now, Drift drift) throws ConsulException {
    if (drift.isNone()) {
      return;
    }
    log.info("node {} is out of sync with the catalog; repairing it: {}", node.name(), drift);
    if (drift.nodeLost() || drift.livenessLost()) {
      loseNode(now);
    }
    drift.services().forEach(written::remove);
    for (String id : drift.foreignServices()) {
      writer.removeService(id);
    }
    for (String id : drift.foreignChecks()) {
      writer.removeCheck(id);
    }
  }

  /** Schedules a full rewrite with a higher incarnation, which refutes the failure. */
  private void loseNode(long now) {
    claimed = false;
    nodeWritten = false;
    written.clear();
    session.forget();
    writeAt = now + spread(SPREAD_MAX_NANOS);
  }

  private long spread(long most) {
    long needed = config.expectedProcesses() * SPREAD_PER_PROCESS_NANOS;
    return servers.random().nextLong(Math.min(needed, most) + 1);
  }

  private long verifyInterval() {
    return VERIFY_NANOS * 4 / 5 + servers.random().nextLong(VERIFY_NANOS * 2 / 5);
  }

  /** Permanent errors are retried at the longest interval. */
  private long retryAfter(ConsulException e, Backoff pace) {
    long wait = pace.nextNanos();
    boolean hopeless = e.kind() == Kind.DENIED || e.kind() == Kind.REJECTED;
    return hopeless ? verifyInterval() : wait;
  }

  private void noticeFailure(ConsulException e) {
    if (e.kind() == Kind.CANCELLED) {
      return;
    }
    String text = String.valueOf(e.getMessage());
    if (problem == null) {
      log.warn("could not register node {}; retrying: {}", node.name(), text);
    }
    problem = text;
  }

  /**
   * Takes the node out of the catalog: one raft entry, which ends the session too. A node that the
   * servers keep goes when its member leaves the pool; what is on it goes here.
   *
   * @param deadline for each server: shorter than usual, so that there is time to ask another
   */
  public void leave(Duration deadline) throws ConsulException {
    NodeWriter last = new NodeWriter(servers, node, deadline, new Cancellation());
    if (node.isServers()) {
      for (String id : written.keySet()) {
        last.removeService(id);
      }
    } else {
      if (!claimed) {
        claim(last); // throws if the node belongs to another process
      }
      last.removeNode();
    }
    nodeWritten = false;
    session.forget();
    written.clear();
  }

  /** Aborts the current request and all later ones except {@link #leave}. Thread-safe. */
  public void cancel() {
    cancellation.cancel();
  }

  /** Whether the catalog has this instance, in just this form, and the node is alive there. */
  public boolean has(ServiceInstance instance) {
    return hasNode() && instance.equals(written.get(instance.id()));
  }

  public boolean hasNode() {
    return nodeWritten && (node.isServers() || session.isHeld());
  }

  public boolean hasNothingOf(String id) {
    return !written.containsKey(id);
  }

  public @Nullable Refused refusal(ServiceInstance instance) {
    Refused no = refused.get(instance.id());
    return no != null && no.instance().equals(instance) ? no : null;
  }

  public @Nullable String problem() {
    return problem;
  }

  public long incarnation() {
    return incarnation;
  }
}
