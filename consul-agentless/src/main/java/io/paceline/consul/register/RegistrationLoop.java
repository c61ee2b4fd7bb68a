package io.paceline.consul.register;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.json.NodeJson;
import io.paceline.consul.json.NodeServicesJson;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import io.paceline.ratelimit.Backoff;
import io.paceline.validation.DisplayText;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs this process's desired state to the catalog (Consul: anti-entropy). Three tasks are
 * scheduled independently: keeping the session, writing changes ({@link NodeContent}), and
 * comparing the catalog with the desired state. Time is a parameter, requests block, one thread
 * owns it.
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

  private enum Task {
    WRITE,
    OPEN_SESSION,
    VERIFY
  }

  private final ServerGroup servers;
  private final RegistrationConfig config;
  private final OwnNode node;
  private final NodeWriter writer;
  private final NodeContent content;
  private final Session session;
  private final Backoff backoff;
  private final Backoff sessionBackoff;
  private final Backoff verifyBackoff;
  private final Cancellation cancellation = new Cancellation();

  private Map<String, ServiceInstance> wanted = Map.of();

  private boolean claimed;

  private boolean nodeWritten;
  private long incarnation;
  private long writeAt;
  private long sessionAt;
  private long verifyAt;
  private final Map<Task, String> problems = new EnumMap<>(Task.class);

  public RegistrationLoop(ServerGroup servers, RegistrationConfig config, long nowNanos) {
    this.servers = servers;
    this.config = config;
    this.node = new OwnNode(config, servers::knowsField);
    this.writer = new NodeWriter(servers, node, servers.requestDeadline(), cancellation);
    this.content = new NodeContent(node, writer, servers.random());
    this.session = new Session(servers, node, config.sessionTtl(), cancellation);
    this.backoff = Backoff.withFullJitter(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    this.sessionBackoff = Backoff.withFullJitter(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    this.verifyBackoff = Backoff.withFullJitter(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    this.writeAt = nowNanos + spread(START_SPREAD_MAX_NANOS);
    this.sessionAt = nowNanos;
    this.verifyAt = nowNanos + verifyInterval();
  }

  /** Sets the desired instances, by ID. */
  public void want(Map<String, ServiceInstance> instances) {
    if (!wanted.equals(instances)) {
      wanted = new LinkedHashMap<>(instances);
      content.want(wanted.values());
    }
  }

  /** Sets the token of a desired instance, for its writes and its removal. */
  public void useToken(String id, ConsulToken token) {
    content.useToken(id, token);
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

  /**
   * Ends all backoffs, and compares the node: readers trust the catalog again, which has missed
   * changes or lost its data.
   */
  public void onRecovery(long nowNanos) {
    long soon = nowNanos + spread(SPREAD_MAX_NANOS);
    writeAt = earlier(writeAt, soon);
    sessionAt = earlier(sessionAt, soon);
    verifyAt = earlier(verifyAt, soon);
    content.retryAt(soon);
  }

  /** Runs the due tasks and returns the next deadline. */
  public long tick(long nowNanos) {
    renew(nowNanos);
    if (nodeWritten && nowNanos - verifyAt >= 0) {
      verifyOrRetry(nowNanos);
    }
    if (writeWaitNanos(nowNanos) == 0) {
      writeOrRetry(nowNanos);
    }
    if (lacksSession() && nowNanos - sessionAt >= 0) {
      openSessionOrRetry(nowNanos);
    }
    content.forgetObsolete();
    if (writeWaitNanos(nowNanos) == Long.MAX_VALUE) {
      problems.remove(Task.WRITE); // the failed write may no longer be needed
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
    long next = now + Math.min(VERIFY_NANOS, writeWaitNanos(now));
    next = lacksSession() ? earlier(next, sessionAt) : next;
    next = nodeWritten ? earlier(next, verifyAt) : next;
    return session.isHeld() ? earlier(next, session.renewAt()) : next;
  }

  private static long earlier(long a, long b) {
    return a - b < 0 ? a : b;
  }

  /** The time until a write is due; {@link Long#MAX_VALUE} if there is none. */
  private long writeWaitNanos(long now) {
    return Math.max(writeAt - now, nodeWritten ? content.waitNanos(now) : 0);
  }

  private void writeOrRetry(long now) {
    try {
      write(now);
      backoff.reset();
      problems.remove(Task.WRITE);
    } catch (ConsulException e) {
      claimed &= nodeWritten; // the node may change before the next attempt
      noticeFailure(Task.WRITE, e);
      writeAt = now + Math.max(1, retryAfter(e, backoff));
    }
  }

  private void write(long now) throws ConsulException {
    verifyAt = nodeWritten ? verifyAt : now + verifyInterval();
    if (!claimed) {
      dropLeftovers(now, claim(writer));
    }
    if (!nodeWritten) {
      if (!node.isServers()) {
        content.writeNode(incarnation);
      }
      nodeWritten = true;
    }
    content.write(now);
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
      content.remove(now, leftovers);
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
          Kind.NOT_FOUND,
          "Consul's servers have not yet seen node " + node.name() + " join their LAN pool");
    }
    if (exists && !node.isOurs(found.id(), found.meta())) {
      throw new ConsulException(
          Kind.DENIED,
          "node %s belongs to another process%s; not changing it"
              .formatted(node.name(), owner(found)));
    }
    node.onClaimed(exists && !node.isServers() && isLivenessPassing(reader));
    incarnation = Math.max(incarnation, NodeIdentity.incarnation(found.meta())) + 1;
    claimed = true;
    return stored.services().keySet();
  }

  private static String owner(NodeJson found) {
    String cluster = found.meta().get("gossip");
    return cluster == null ? "" : " (of the cluster \"" + DisplayText.excerpt(cluster) + "\")";
  }

  private boolean lacksSession() {
    return nodeWritten && !hasNode();
  }

  private void openSessionOrRetry(long now) {
    try {
      openSession(now);
      sessionBackoff.reset();
      problems.remove(Task.OPEN_SESSION);
    } catch (ConsulException e) {
      noticeFailure(Task.OPEN_SESSION, e);
      session.forget(); // it is found again; the liveness check may not be passing yet
      sessionAt = now + retryAfter(e, sessionBackoff);
    }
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
      writer.writeNode(incarnation, null);
    }
  }

  private boolean isLivenessPassing(NodeWriter reader) throws ConsulException {
    return !node.isLivenessLost(reader.readChecks(ReadConsistency.CONSISTENT));
  }

  private void verifyOrRetry(long now) {
    try {
      Drift drift = content.drift(incarnation, ReadConsistency.STALE);
      if (!drift.isNone()) {
        repair(now, content.drift(incarnation, ReadConsistency.CONSISTENT));
      }
      verifyBackoff.reset();
      problems.remove(Task.VERIFY);
      verifyAt = now + verifyInterval();
    } catch (ConsulException e) {
      noticeFailure(Task.VERIFY, e);
      verifyAt = now + retryAfter(e, verifyBackoff);
    }
  }

  private void repair(long now, Drift drift) {
    if (drift.isNone()) {
      return;
    }
    log.info("node {} is out of sync with the catalog; repairing it: {}", node.name(), drift);
    if (drift.nodeLost() || drift.livenessLost()) {
      loseNode(now);
    }
    content.onDrift(drift); // nothing is removed before the node is claimed again
  }

  /** Schedules a full rewrite with a higher incarnation, which refutes the failure. */
  private void loseNode(long now) {
    claimed = false;
    nodeWritten = false;
    problems.remove(Task.VERIFY);
    content.onNodeLost();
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

  private void noticeFailure(Task task, ConsulException e) {
    if (e.kind() == Kind.CANCELLED) {
      return;
    }
    String text = String.valueOf(e.getMessage());
    if (problems.isEmpty()) {
      log.warn("could not register node {}; retrying: {}", node.name(), text);
    }
    problems.put(task, text);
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
      content.removeAll(last);
    } else {
      if (!claimed) {
        claim(last); // throws if the node belongs to another process
      }
      last.removeNode();
    }
    nodeWritten = false;
    session.forget();
    content.onNodeLost();
  }

  /** Aborts the current request and all later ones except {@link #leave}. Thread-safe. */
  public void cancel() {
    cancellation.cancel();
  }

  /** Whether the catalog has this instance, in just this form, and the node is alive there. */
  public boolean has(ServiceInstance instance) {
    return hasNode()
        && instance.equals(wanted.get(instance.id()))
        && content.isWritten(instance.id());
  }

  public boolean hasNode() {
    return nodeWritten && (node.isServers() || session.isHeld());
  }

  public boolean hasNothingOf(String id) {
    return !content.isPresent(id);
  }

  /** Why the servers deny or reject this instance, if they do. It is retried all the same. */
  public Optional<ConsulException> refusal(ServiceInstance instance) {
    return content.refusal(instance.id()).filter(no -> instance.equals(wanted.get(instance.id())));
  }

  public @Nullable String problem() {
    return problems.isEmpty() ? content.problem() : problems.values().iterator().next();
  }

  public long incarnation() {
    return incarnation;
  }
}
