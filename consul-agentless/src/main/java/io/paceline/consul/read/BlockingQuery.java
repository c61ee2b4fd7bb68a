package io.paceline.consul.read;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.common.ratelimit.Backoff;
import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerKind;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.settings.ConsulCatalogConfig;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state and the rules of one blocking query, without I/O. The caller supplies the time.
 *
 * <p>The rules are:
 *
 * <ol>
 *   <li>An index belongs to one server. With another server, and after every failure, the query
 *       starts over at 0 and its content decides whether anything changed.
 *   <li>A response need not mean a change: servers wake up for unrelated changes and when the wait
 *       expires. The query therefore compares contents and ignores check indexes, which do not
 *       change when a session ends (seen on a live 1.22.7).
 *   <li>A token bucket limits requests: 1/s with a burst of 2, and 1 per 15 s once more than 10
 *       responses within a minute had neither a new index nor new content.
 *   <li>The last result is kept when a request fails. A list that suddenly becomes empty is
 *       accepted only if the next request, a consistent read, confirms it. A list that ACLs have
 *       emptied is an error.
 *   <li>A result with a lower index than the known one is confirmed in the same way: the server may
 *       be behind.
 *   <li>No result is current until one has come from a server that has passed the {@link
 *       CatchUpCheck}, or from the leader. Until then, its instances are shown as stale.
 *   <li>Data may have been lost if the leader confirms a lower index, or confirms that a service
 *       has vanished during a failure. The result is then stale until the owners have had time to
 *       register again.
 *   <li>The result is as current as its server was at the last response or probe. It is stale if
 *       that was more than {@code maxStale} ago, or if the server had no leader.
 *   <li>A blocking request is always a stale read, so that the probed server holds it. A server
 *       forwards any other read, which then hangs for up to 40 s if the leader is partitioned,
 *       while the probes report the new leader. In the other consistency modes, each change is
 *       therefore read again from the leader before it counts.
 * </ol>
 *
 * <p>An agent has no replication lag, so none of its results needs a confirmation. It can still
 * lose data when it restarts without its leases and peers. An agent allows 20 requests a second,
 * because a drain waits until the query has been reissued.
 */
final class BlockingQuery {
  static final Freshness DENIED = Cause.UNAVAILABLE.unknown(ServerKind.CONSUL.denied());

  private static final String UNCONFIRMED = "Consul's leader has not confirmed the result";
  private static final int IDLE_RESPONSES_MAX = 10;
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  /**
   * How long owners need to re-register after data loss. An owner notices that its node is gone at
   * its next session renewal, within 11 s.
   */
  private static final long REFILL_NANOS = Duration.ofSeconds(20).toNanos();

  /**
   * How long an agent needs to get its data back after a restart. An application retries its lease
   * within 2 s, and a member dials its seed about every 5 s.
   */
  private static final long AGENT_REFILL_NANOS = Duration.ofSeconds(10).toNanos();

  private final ServerKind kind;
  private final List<String> path;
  private final ReadConsistency consistency;
  private final Duration maxStale;
  private final ClientConfig config;
  private final Supplier<Duration> wait;
  private final Backoff backoff;

  private final TokenBucket rateLimit;
  private final TokenBucket idleRateLimit;
  private int idleResponses;
  private long idleSince;

  private @Nullable ConsulAddress server;
  private ConsulIndex index = ConsulIndex.START;
  private long sentAt;
  private boolean blocking;
  private boolean serverCaughtUp; // when the current request was sent
  private boolean needsConfirmation;

  private @Nullable List<ServiceEntry> entries;
  private long entriesIndex;
  private @Nullable LeaderContact contact; // null while there are no entries
  private boolean unconfirmed; // until a result has come from an up-to-date server
  private @Nullable LeaderContact lastProbe;
  private @Nullable Kind failure;
  private String lastError = "";
  private boolean unknownToAgent; // since the last result
  private OptionalLong dataLostAt = OptionalLong.empty();

  /** Creates a query that reads the wait time from the supplier before each blocking request. */
  BlockingQuery(
      ServerKind kind,
      List<String> path,
      ConsulCatalogConfig reads,
      ClientConfig config,
      Supplier<Duration> wait,
      Backoff backoff,
      long nowNanos) {
    this.kind = kind;
    this.path = path;
    this.consistency = reads.consistency();
    this.maxStale = reads.maxStale();
    this.config = config;
    this.wait = wait;
    this.backoff = backoff;
    this.rateLimit = kind == ServerKind.AGENT ? new TokenBucket(20, 20) : new TokenBucket(1, 2);
    this.idleRateLimit = new TokenBucket(1 / 15.0, 1);
    this.idleSince = nowNanos;
    this.unconfirmed = kind == ServerKind.CONSUL;
  }

  /** Reserves a request under the rate limit, and returns how long to wait before sending it. */
  long reserve(long nowNanos) {
    if (needsConfirmation) {
      return 0; // the original request was already counted
    }
    if (nowNanos - idleSince >= MINUTE) {
      idleSince = nowNanos;
      idleResponses = 0;
    }
    return idleResponses > IDLE_RESPONSES_MAX
        ? idleRateLimit.reserve(nowNanos)
        : rateLimit.reserve(nowNanos);
  }

  /** Returns the next request to the given server. */
  ConsulRequest next(ConsulAddress at, long nowNanos) {
    if (!at.equals(server)) {
      server = at;
      index = ConsulIndex.START;
    }
    sentAt = nowNanos;
    blocking = !needsConfirmation && !index.isStart();
    ConsulRequest request =
        ConsulRequest.get(config.requestTimeout(), path.toArray(String[]::new)).with(mode());
    return blocking ? request.blocking(index.value(), wait.get()) : request;
  }

  /** Returns the consistency mode of the current request. */
  private ReadConsistency mode() {
    if (needsConfirmation) {
      return ReadConsistency.CONSISTENT;
    }
    return blocking && kind == ServerKind.CONSUL ? ReadConsistency.STALE : consistency;
  }

  /** Returns whether the next result can be current only if its server has caught up. */
  boolean dependsOnCatchUp() {
    return unconfirmed && !needsConfirmation;
  }

  /** Sets whether the server of the next request is known to have caught up with the leader. */
  void setServerCaughtUp(boolean value) {
    serverCaughtUp = value;
  }

  /** Returns whether the next request has to confirm the last response with the leader. */
  boolean needsConfirmation() {
    return needsConfirmation;
  }

  /**
   * Processes a response.
   *
   * @return true if its entries are now the result, or false if the leader has to confirm them
   *     first
   * @throws ConsulException if ACLs filtered out all results
   */
  boolean onResponse(long nowNanos, ConsulResponse.Headers headers, List<ServiceEntry> found)
      throws ConsulException {
    if (found.isEmpty() && headers.filteredByAcls()) {
      throw new ConsulException(
          Kind.DENIED, "the token cannot read the services or nodes of " + this);
    }
    ReadConsistency mode = mode();
    boolean confirmed = mode == ReadConsistency.CONSISTENT;
    boolean changed = !found.equals(entries);
    long foundIndex = headers.index().orElse(entriesIndex);
    if (!needsConfirmation) { // this server may lag behind the index of a confirmation
      index = index.next(headers.index());
    } else if (foundIndex < index.value()) { // the index predates a data loss
      index = ConsulIndex.START;
    }
    // A server fills in the headers before it blocks, and again only after a change.
    long sampledAt = blocking && foundIndex == entriesIndex ? sentAt : nowNanos;
    LeaderContact sample = LeaderContact.of(requireNonNull(server), sampledAt, headers, mode);
    boolean mayBeReplaying = unconfirmed && !serverCaughtUp && sample.leaderKnown();
    boolean mayBeBehind =
        foundIndex < entriesIndex
            || (entries != null && changed && (found.isEmpty() || mode != consistency));
    needsConfirmation = kind == ServerKind.CONSUL && !confirmed && (mayBeReplaying || mayBeBehind);
    if (needsConfirmation && (mayBeBehind || found.isEmpty())) {
      return false;
    }
    if ((confirmed && foundIndex < entriesIndex) || hasVanishedUnseen(found)) {
      dataLostAt = OptionalLong.of(nowNanos);
    }
    observe(sample);
    unconfirmed &= !confirmed && !serverCaughtUp;
    failure = null;
    unknownToAgent = false;
    if (!needsConfirmation) {
      backoff.reset();
    }
    idleResponses = changed || foundIndex > entriesIndex ? 0 : idleResponses + 1;
    entries = found;
    entriesIndex = foundIndex;
    return true;
  }

  /**
   * Returns whether a service has disappeared while requests were failing. With Consul, only an
   * empty result counts, because the index reveals a loss in the list of all services. An agent has
   * no such index.
   */
  private boolean hasVanishedUnseen(List<ServiceEntry> found) {
    return isFailing()
        && entries != null
        && (found.isEmpty() || kind == ServerKind.AGENT)
        && !servicesOf(found).containsAll(servicesOf(entries));
  }

  private static Set<String> servicesOf(List<ServiceEntry> entries) {
    return entries.stream().map(entry -> entry.instance().service()).collect(toSet());
  }

  /**
   * Records a failure and keeps the last result.
   *
   * @return the delay before the retry
   */
  long onFailure(ConsulException e) {
    failure = e.kind();
    lastError = ServerMonitor.detail(e);
    unknownToAgent |= isUnknownToAgent(failure);
    if (e.kind() != Kind.OVERLOADED || needsConfirmation) {
      index = ConsulIndex.START; // the index is meaningless on another server, or after a restore
    }
    needsConfirmation = false;
    long delayNanos = backoff.nextNanos();
    // Cap the backoff: probes cannot detect that a token works again, and a 403 is cheap.
    return e.kind() == Kind.DENIED
        ? Math.min(delayNanos, ServerMonitor.interval(maxStale).toNanos())
        : delayNanos;
  }

  /**
   * Lets a probe confirm that the result is still current. A probe counts only while the query uses
   * the probed server.
   *
   * <p>In two cases, an idle query does not prove that nothing has changed. If a probe was missed,
   * the network was partitioned, and TCP backoff may delay the response by as long as the partition
   * lasted. If the server's index has gone backwards, the query is waiting for an index that is far
   * in the future.
   *
   * @return whether the request must be sent again
   */
  boolean onProbe(LeaderContact probed) {
    boolean wentBack = lastProbe != null && probed.hasGoneBack(lastProbe);
    lastProbe = probed;
    if (contact == null
        || !contact.server().equals(probed.server())
        || isFailing()
        || needsConfirmation) {
      return false;
    }
    long gapNanos = probed.atNanos() - contact.atNanos();
    if (wentBack || gapNanos > 2 * ServerMonitor.interval(maxStale).toNanos()) {
      failure = Kind.UNREACHABLE;
      index = ConsulIndex.START;
      return true;
    }
    observe(probed);
    needsConfirmation = unconfirmed && probed.leaderKnown();
    return needsConfirmation;
  }

  private void observe(LeaderContact sample) {
    if (contact == null || sample.atNanos() - contact.atNanos() >= 0) {
      contact = sample;
    }
  }

  /** Returns whether the last request failed. */
  boolean isFailing() {
    return failure != null;
  }

  /** Returns whether the last request got no response. */
  boolean isUnanswered() {
    return failure == Kind.UNREACHABLE;
  }

  Freshness freshness(long nowNanos) {
    String reason = failureReason();
    if (contact == null) {
      return Cause.UNAVAILABLE.unknown(reason + lastError);
    }
    Freshness freshness = contact.freshness(nowNanos, maxStale, kind, reason);
    if (unknownToAgent) {
      freshness = freshness.and(Cause.UNAVAILABLE.stale(contact.atNanos(), reason));
    }
    if (unconfirmed && contact.leaderKnown()) {
      freshness = freshness.and(Cause.INCOMPLETE.stale(contact.atNanos(), UNCONFIRMED));
    }
    long refillNanos = kind == ServerKind.AGENT ? AGENT_REFILL_NANOS : REFILL_NANOS;
    if (dataLostAt.isPresent() && nowNanos - dataLostAt.getAsLong() < refillNanos) {
      String lost = kind.source() + " may have lost data";
      freshness = freshness.and(Cause.INCOMPLETE.stale(dataLostAt.getAsLong(), lost));
    }
    return freshness;
  }

  private String failureReason() {
    if (failure == Kind.DENIED) {
      return kind.denied();
    }
    return isUnknownToAgent(failure) ? kind.notCurrent() : kind.noResponse();
  }

  /** Returns whether a failure only means that a working agent does not know the answer. */
  boolean isUnknownToAgent(@Nullable Kind failed) {
    return kind == ServerKind.AGENT && failed == Kind.SERVER_ERROR;
  }

  @Override
  public String toString() {
    return String.join("/", path);
  }

  /**
   * The index for the next blocking query to one server. The rules are Consul's own ("Blocking
   * Queries" in its API documentation): an index that has gone backwards is reset, and 0, which
   * would not block, becomes 1.
   *
   * @param value the index, or 0 to start over with a query that returns immediately
   */
  record ConsulIndex(long value) {
    static final ConsulIndex START = new ConsulIndex(0);

    /**
     * Returns the index to use after a response. If the response's index is unusable, the result is
     * 0, and the caller must rate-limit its requests.
     */
    ConsulIndex next(OptionalLong answered) {
      if (answered.isEmpty() || answered.getAsLong() < value) {
        return START;
      }
      return new ConsulIndex(Math.max(1, answered.getAsLong()));
    }

    boolean isStart() {
      return value == 0;
    }
  }
}
