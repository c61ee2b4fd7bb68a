package io.paceline.consul.read;

import static java.util.stream.Collectors.toSet;

import com.google.gson.JsonObject;
import io.paceline.common.ratelimit.Backoff;
import io.paceline.common.validation.Names;
import io.paceline.consul.client.Alarm;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.Pending;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ConsulToken;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically fetches Consul's service names for {@link ConsulNames}.
 *
 * <p>Listing services is as expensive for a server as dozens of other requests, and a blocking
 * query would return the whole list whenever any service changes. The list is therefore polled
 * about every 30 minutes, or every minute while gossip has a service that has not been seen in
 * Consul.
 *
 * <p>This class is confined to the driver thread.
 */
public final class NameList {
  private static final Logger log = LoggerFactory.getLogger(NameList.class);
  private static final long SHORT_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long LONG_INTERVAL_NANOS = Duration.ofMinutes(30).toNanos();
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);
  private static final Duration BACKOFF_LONGEST = Duration.ofSeconds(10);

  private final ServerGroup servers;
  private final ConsulNames names;
  private final Runnable onRead;
  private final Backoff backoff;
  private final Alarm next;
  private final Alarm save;
  private Pending<Pending.Done> request = Pending.done();
  private boolean hasResponse;
  private boolean failing;
  private boolean contested;
  private long readAt;
  private boolean warned;

  /** Starts reading. The listener is called after each response and each failure. */
  public NameList(ServerGroup servers, ConsulNames names, Runnable onRead) {
    this.servers = servers;
    this.names = names;
    this.onRead = onRead;
    this.backoff = Backoff.withFullJitter(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    this.next = new Alarm(servers.driver(), this::read);
    this.save = new Alarm(servers.driver(), names::save);
    read();
  }

  /**
   * Records a Consul service that may be missing from the last list. The name is persisted
   * immediately, in case Consul goes down and is still unreachable when this process next restarts.
   */
  public void add(String service) {
    if (names.add(service)) {
      save.setNoLaterThan(0);
    }
  }

  /**
   * Sets whether gossip has a service that has not been seen in Consul. If so, the list is polled
   * more often.
   */
  public void setContested(boolean value) {
    if (contested != value) {
      contested = value;
      if (!request.isOpen() && !failing) {
        scheduleNext();
      }
    }
  }

  /** Returns whether a service list has been received, even if it was filtered by ACLs. */
  public boolean hasResponse() {
    return hasResponse;
  }

  /** Returns whether the first request is still pending. */
  public boolean isFirstRead() {
    return !hasResponse && !failing;
  }

  private void scheduleNext() {
    long interval =
        contested
            ? SHORT_INTERVAL_NANOS
            : servers.random().nextLong(LONG_INTERVAL_NANOS * 3 / 4, LONG_INTERVAL_NANOS * 5 / 4);
    // Add a random delay. A new service appears in gossip slightly before it reaches Consul, and
    // all members would otherwise fetch the list at the same time.
    long spread = servers.random().nextLong(BACKOFF_LONGEST.toNanos());
    next.set(Math.max(readAt + interval - servers.nanoTime(), spread));
  }

  private void read() {
    request = fetch(ReadConsistency.STALE);
    request.onResult(
        done -> {
          hasResponse = true;
          failing = false;
          readAt = servers.nanoTime();
          backoff.reset();
          scheduleNext();
          onRead.run();
        },
        e -> {
          failing = true;
          warn(String.valueOf(e.getMessage()));
          next.set(backoff.nextNanos());
          onRead.run();
        });
  }

  private Pending<Pending.Done> fetch(ReadConsistency mode) {
    return servers.send(list(mode)).then(response -> onList(mode, response));
  }

  private ConsulRequest list(ReadConsistency mode) {
    return ConsulRequest.get(servers.requestDeadline(), "catalog", "services").with(mode);
  }

  private Pending<Pending.Done> onList(ReadConsistency mode, ConsulResponse response)
      throws ConsulException {
    if (!(response.json() instanceof JsonObject all)) {
      throw new ConsulException(Kind.BAD_RESPONSE, "the response is not a list of services");
    }
    Set<String> listed = all.keySet().stream().map(Names::lowerCase).collect(toSet());
    names.onList(listed);
    if (mode == ReadConsistency.STALE && names.isComplete() && !names.isKeptBy(listed)) {
      // Some names have disappeared. Confirm with the leader, because this server may still be
      // replaying its log.
      return fetch(ReadConsistency.CONSISTENT);
    }
    if (servers.config().token().isPresent()) {
      onChecked(listed, response.headers().filteredByAcls());
    } else if (response.headers().defaultDeny()) {
      warn("ACLs deny by default and may hide services; configure a token");
    } else if (names.isKeptBy(listed)) {
      onChecked(listed, false);
      // Retry with an explicit anonymous token, because Consul reports ACL filtering only for
      // requests that carry a token.
    } else {
      return servers
          .send(list(mode).with(ConsulToken.ANONYMOUS))
          .then(
              again -> {
                onChecked(listed, again.headers().filteredByAcls());
                return Pending.done();
              });
    }
    return Pending.done();
  }

  private void onChecked(Set<String> listed, boolean filtered) {
    if (filtered) {
      warn("the token cannot read all services");
    } else {
      names.onWholeList(listed);
      warned = false;
    }
  }

  /** Logs a warning, once per outage. */
  private void warn(String cause) {
    if (!warned) {
      warned = true;
      String effect =
          names.isComplete()
              ? "the last known names are used"
              : "only shared services are answered from gossip";
      log.warn("could not list Consul's services; retrying, and until then {}: {}", effect, cause);
    }
  }

  public void close() {
    request.cancel();
    next.cancel();
    save.cancel();
  }
}
