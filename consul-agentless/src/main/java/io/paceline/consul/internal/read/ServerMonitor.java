package io.paceline.consul.internal.read;

import io.paceline.catalog.Freshness;
import io.paceline.common.internal.ratelimit.Backoff;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ReadConsistency;
import io.paceline.consul.internal.client.Alarm;
import io.paceline.consul.internal.client.CatalogActivity;
import io.paceline.consul.internal.client.ConsulAddress;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.HttpTransport;
import io.paceline.consul.internal.client.Pending;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.client.ServerKind;
import io.paceline.consul.internal.client.WireRequest.Reuse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects and probes the server used for all of a catalog's blocking queries (rule A4). When a
 * blocking query doesn't return, either nothing has changed or the server is hung or partitioned
 * from the leader. Probes distinguish these cases. This class is confined to the driver thread.
 */
public final class ServerMonitor {
  private static final Logger log = LoggerFactory.getLogger(ServerMonitor.class);
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);

  /**
   * A period in which one server stays selected and no server fails or restarts. What is known
   * about a server's indexes is valid for only one epoch.
   */
  record Epoch(ConsulAddress server, int failures) {}

  private final ServerGroup servers;
  private final Runnable onProbed;

  /**
   * The probe interval, which is also the probe timeout. It leaves a third of {@code maxStale} for
   * switching servers.
   */
  private final Duration interval;

  /** The servers that have failed since the last successful probe. */
  private final Set<ConsulAddress> failing = new HashSet<>();

  private final OutageGrace grace;
  private final Backoff backoff;
  private final Alarm nextRound;
  private Pending<Boolean> round = Pending.none();
  private Pending<?> trial = Pending.done();
  private ConsulAddress selected;
  private @Nullable LeaderContact contact;
  private boolean inContact;
  private boolean outage;
  // Whether a probe was denied in the latest round.
  private boolean denied;
  private int failures;
  private String failureReason;
  private String lastError = "";
  private boolean warned;

  /**
   * Creates a monitor and selects an initial server. The listener is called after each probe round.
   */
  public ServerMonitor(ServerGroup servers, Duration maxStale, Runnable onProbed) {
    this.servers = servers;
    this.onProbed = onProbed;
    this.interval = interval(maxStale);
    this.grace = new OutageGrace(servers.kind(), maxStale);
    this.backoff = Backoff.withFullJitter(BACKOFF_FIRST, interval, servers.random());
    this.nextRound = new Alarm(servers.driver(), this::probe);
    this.selected = servers.pick(null);
    this.failureReason = servers.kind().noResponse();
  }

  static Duration interval(Duration maxStale) {
    return Collections.min(List.of(maxStale.dividedBy(3), INTERVAL_MAX));
  }

  Duration interval() {
    return interval;
  }

  /** Returns the server for the next request. */
  public ConsulAddress server() {
    return selected;
  }

  /** Returns the last probe response from a selected server, or null if there is none yet. */
  @Nullable LeaderContact contact() {
    return contact;
  }

  /** Returns whether the last probe round found a server in contact with a leader. */
  boolean isInContact() {
    return inContact;
  }

  /**
   * Returns whether the last round of probes found no server with a leader. Until the first round
   * ends, both this method and {@link #isInContact} return false.
   */
  boolean isOutage() {
    return outage;
  }

  /**
   * Returns whether all servers have failed, in which case even stale reads are unlikely to
   * succeed.
   */
  boolean isUnreachable() {
    return failing.containsAll(servers.addresses());
  }

  /**
   * Returns the reason to report when no server is known to be up to date: either the servers did
   * not respond, or they denied the probe because the token is invalid.
   */
  String failureReason() {
    return failureReason;
  }

  /** Like {@link #failureReason}, but appends the last probe's error during an outage. */
  String detailedFailureReason() {
    return outage ? failureReason + lastError : failureReason;
  }

  /**
   * Formats a failure to connect as a suffix for a freshness reason. Other errors are omitted,
   * because they can quote a server or a proxy, and anonymous clients see the reason.
   */
  static String detail(ConsulException e) {
    return HttpTransport.wasNotSent(e)
        ? ": " + DisplayText.excerpt(String.valueOf(e.getMessage()))
        : "";
  }

  Epoch epoch() {
    return new Epoch(selected, failures);
  }

  /**
   * Returns the reported freshness, downgraded to stale during the grace period after an outage.
   */
  Freshness corrected(Freshness reported) {
    return grace.apply(reported, servers.nanoTime());
  }

  /**
   * Records a query failure that may be specific to this server, and switches to another server if
   * possible.
   */
  public void onFailure(ConsulAddress failed) {
    failures++;
    ConsulAddress other = servers.pick(failed);
    if (selected.equals(failed) && !other.equals(failed)) {
      selected = other;
      failing.add(failed);
      // Probe the new server right away. This is unnecessary during an outage, when all servers are
      // already probed frequently.
      if (!outage) {
        round.cancel();
        nextRound.set(0);
      }
    }
  }

  /** Starts a round of probes. Each round schedules the next one. */
  public void probe() {
    denied = false;
    // The selected server is no longer in DNS, so pick another.
    if (!servers.addresses().contains(selected)) {
      selected = servers.pick(null);
    }
    round = probeOrReplace(selected);
    round.onResult(this::onRound, failure -> onRound(false));
  }

  private void onRound(boolean found) {
    inContact = found;
    outage = !found;
    failing.retainAll(servers.addresses());
    failureReason = outage && denied ? servers.kind().denied() : servers.kind().noResponse();
    if (contact != null && contact.leaderKnown()) {
      grace.onLeader(contact.atNanos() - contact.lag().toNanos());
    }
    if (found) {
      backoff.reset();
    } else if (!trial.isOpen()) {
      tryExcludedServer();
    }
    nextRound.set(found ? interval.toNanos() : backoff.nextNanos());
    onProbed.run();
  }

  /**
   * Probes a random server that was excluded after a failure, in case it is the only one with a
   * leader. The probe runs in the background. If it succeeds, the server becomes available to later
   * rounds.
   */
  private void tryExcludedServer() {
    List<ConsulAddress> excluded = new ArrayList<>(servers.addresses());
    excluded.removeAll(servers.order(null));
    if (!excluded.isEmpty()) {
      trial = probe(excluded.get(servers.random().nextInt(excluded.size())));
    }
  }

  /**
   * Probes the selected server and looks for a replacement if it is unreachable or lagging.
   * Switches only if another server is healthy, because switching restarts every query.
   */
  private Pending<Boolean> probeOrReplace(ConsulAddress current) {
    return probe(current)
        .then(
            response -> {
              if (response.isPresent()) {
                if (contact != null && response.get().hasGoneBack(contact)) {
                  failures++;
                }
                contact = response.get();
                if (contact.isWithin(interval)) {
                  return Pending.of(true);
                }
              }
              failures++;
              List<ConsulAddress> others = new ArrayList<>(servers.order(current));
              others.remove(current);
              return replace(current, others.iterator());
            });
  }

  private Pending<Boolean> replace(ConsulAddress current, Iterator<ConsulAddress> others) {
    if (!others.hasNext()) {
      return Pending.of(false);
    }
    return probe(others.next())
        .then(
            response -> {
              if (response.isEmpty() || !response.get().isWithin(interval)) {
                return replace(current, others);
              }
              contact = response.get();
              selected = contact.server();
              log.info(
                  "switching to {} {}, because {} is unreachable or not current",
                  servers.kind().server(),
                  selected,
                  current);
              return Pending.of(true);
            });
  }

  /** Returns the probe request. It reads a nonexistent entry, so it needs no ACL permissions. */
  private ConsulRequest probeRequest() {
    Duration timeout = Collections.min(List.of(interval, servers.requestDeadline()));
    ConsulRequest read =
        servers.kind() == ServerKind.AGENT
            ? ConsulRequest.get(timeout, "paceline", "health", "_probe").with(ReadConsistency.STALE)
            : CatalogActivity.indexRequest(timeout);
    // If we hold many connections, probe on a new one to detect whether the server has hit its
    // connection limit. Existing connections keep working even at the limit.
    boolean testsLimit = servers.watches().holdsMany();
    return read.with(testsLimit ? Reuse.NEVER : Reuse.PIPELINED);
  }

  private Pending<Optional<LeaderContact>> probe(ConsulAddress server) {
    long sentAt = servers.nanoTime();
    return servers
        .sendTo(server, probeRequest())
        .map(
            response -> {
              failing.clear();
              warned = false;
              return Optional.of(
                  LeaderContact.of(server, sentAt, response.headers(), ReadConsistency.STALE));
            })
        .recover(
            e -> {
              failing.add(server);
              lastError = detail(e);
              denied |= e.kind() == ConsulException.Kind.DENIED;
              logFailure(server, e);
              return Pending.of(Optional.empty());
            });
  }

  private void logFailure(ConsulAddress server, ConsulException e) {
    // The server group logs the failures that are a server's fault.
    boolean unreported =
        !ServerGroup.isServersFault(e) && e.kind() != ConsulException.Kind.CANCELLED;
    String message = "could not probe {} {}: {}";
    if (unreported && !warned) {
      log.warn(message, servers.kind().server(), server, e.getMessage());
    } else {
      log.debug(message, servers.kind().server(), server, e.getMessage());
    }
    warned |= unreported;
  }

  /** Stops probing. */
  public void close() {
    trial.cancel();
    round.cancel();
    nextRound.cancel();
  }
}
