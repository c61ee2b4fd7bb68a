package io.paceline.consul.read;

import static java.util.stream.Collectors.toSet;

import com.google.gson.JsonObject;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import io.paceline.ratelimit.Backoff;
import io.paceline.validation.Names;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the names of Consul's services once a minute, for {@link ConsulNames}. A blocking query
 * would return at each change of any service. Thread-safe; a dedicated thread reads.
 */
public final class NameList implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NameList.class);

  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);
  private static final Duration BACKOFF_LONGEST = Duration.ofSeconds(10);

  private final ServerGroup servers;
  private final ConsulNames names;
  private final Runnable onRead;
  private final Cancellation cancellation = new Cancellation();
  private final Semaphore added = new Semaphore(0);

  private volatile boolean hasResponse;
  private boolean warned; // owned by the thread

  /** The listener is called after each response. It must not block. */
  public NameList(ServerGroup servers, ConsulNames names, Runnable onRead) {
    this.servers = servers;
    this.names = names;
    this.onRead = onRead;
  }

  public void start() {
    OwnedThreads.daemon("paceline-consul-names", this::run).start();
  }

  /** Consul has a service of this name, which the last list may lack. Does not block. */
  public void add(String service) {
    if (names.add(service)) {
      added.release();
    }
  }

  /**
   * Returns whether a server has sent the list, even one that ACLs have shortened. It is true
   * before the listener is called.
   */
  public boolean hasResponse() {
    return hasResponse;
  }

  private void run() {
    Backoff backoff = Backoff.withFullJitter(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    while (!cancellation.isCancelled()) {
      try {
        read();
        hasResponse = true;
        onRead.run();
        backoff.reset();
        pause(INTERVAL.toNanos());
      } catch (ConsulException e) {
        warn(String.valueOf(e.getMessage()));
        pause(backoff.nextNanos());
      }
    }
  }

  /**
   * Stores each added name meanwhile: Consul may be down at the next list, and at the next start.
   */
  private void pause(long nanos) {
    long endNanos = System.nanoTime() + nanos;
    try {
      while (added.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
          && !cancellation.isCancelled()) {
        added.drainPermits();
        names.save();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      cancellation.cancel();
    }
  }

  void read() throws ConsulException {
    ConsulRequest request =
        ConsulRequest.get(servers.requestDeadline(), "catalog", "services")
            .with(ReadConsistency.STALE);
    boolean hasToken = servers.config().token().isPresent();
    ConsulResponse response = servers.call(request, cancellation);
    if (!(response.json() instanceof JsonObject list)) {
      throw new ConsulException(Kind.BAD_RESPONSE, "the response is not a list of services");
    }
    Set<String> listed = list.keySet().stream().map(Names::lowerCase).collect(toSet());
    names.onList(listed);
    if (!hasToken && response.headers().defaultDeny()) {
      warn("ACLs deny by default and may hide services; configure a token");
    } else if (hasToken ? response.headers().filteredByAcls() : isFilteredForAnonymous(request)) {
      warn("the token may not read all services");
    } else {
      names.onWholeList(listed);
      warned = false;
    }
  }

  /** Consul reports filtering by ACLs only if the request has a token. */
  private boolean isFilteredForAnonymous(ConsulRequest request) throws ConsulException {
    ConsulResponse response =
        servers.stream(
            servers.pick(null),
            request.toWire().withToken(ConsulToken.ANONYMOUS),
            cancellation,
            ConsulResponse.reader(servers.config().bodyBytesMax()));
    if (!response.isSuccess()) {
      throw new ConsulException(response.failure(), response.reason());
    }
    return response.headers().filteredByAcls();
  }

  /** Once for each outage. */
  private void warn(String cause) {
    if (!warned && !cancellation.isCancelled()) {
      warned = true;
      String effect =
          names.isComplete()
              ? "the last known names are used"
              : "only shared services are answered from gossip";
      log.warn("could not list Consul's services; retrying, and until then {}: {}", effect, cause);
    }
  }

  @Override
  public void close() {
    cancellation.cancel();
    added.release();
  }
}
