package io.paceline.consul.read;

import io.paceline.catalog.Freshness;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Repeats one {@link BlockingQuery} on a thread of its own, and keeps its result. Thread-safe. */
final class QueryFollower implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(QueryFollower.class);

  /**
   * What the followers of a catalog share.
   *
   * @param onChange called after each result and each failure; must not block
   */
  record Context(
      ServerGroup servers, ServerMonitor monitor, ReconnectJitter jitter, Runnable onChange) {}

  /**
   * What a follower knows at one moment.
   *
   * @param result null before the first
   * @param failing whether the last request failed
   */
  record State(CatalogPart.@Nullable Result result, Freshness freshness, boolean failing) {
    /** Whether the first request has ended, with or without a result. */
    boolean isSettled() {
      return result != null || failing;
    }
  }

  private final Context context;
  private final CatalogPart part;
  private final BlockingQuery query;

  // guarded by this
  private CatalogPart.@Nullable Result result;
  private Cancellation step = new Cancellation(); // of the current request or pause
  private @Nullable ConsulAddress asked; // null during a pause
  private boolean closed;

  private boolean warned; // owned by the thread

  QueryFollower(Context context, CatalogPart part, BlockingQuery query) {
    this.context = context;
    this.part = part;
    this.query = query;
  }

  QueryFollower start() {
    String subject = part.path().get(part.path().size() - 1);
    OwnedThreads.daemon("paceline-consul-watch-" + subject, this::run).start();
    return this;
  }

  synchronized State state() {
    LeaderContact probed = context.monitor().contact();
    if (probed != null && query.onProbe(probed)) {
      step.cancel();
    }
    return new State(
        result, context.monitor().corrected(query.freshness(now())), query.isFailing());
  }

  /** Aborts a request to a server that is no longer the selected one. */
  synchronized void leaveReplacedServer() {
    if (asked != null && !asked.equals(context.monitor().server())) {
      step.cancel();
    }
  }

  /** Ends the backoff after a failure. */
  synchronized void retryNow() {
    if (asked == null && query.isFailing()) {
      step.cancel();
    }
  }

  private void run() {
    long backoffNanos = 0;
    while (!isClosed()) {
      nextStep(null).sleep(backoffNanos);
      nextStep(null).sleep(query.reserve(now()));
      backoffNanos = ask(context.monitor().server());
      context.onChange().run();
    }
  }

  private synchronized Cancellation nextStep(@Nullable ConsulAddress server) {
    asked = server;
    if (!closed) {
      step = new Cancellation();
    }
    return step;
  }

  /** Sends one request and returns the delay before the next. */
  private long ask(ConsulAddress server) {
    Cancellation cancellation = nextStep(server);
    if (cancellation.isCancelled()) {
      return 0;
    }
    try {
      onResult(part.read(server, query.next(server, now()), cancellation));
      return 0;
    } catch (ConsulException e) {
      return cancellation.isCancelled() ? 0 : onFailure(server, e);
    } catch (RuntimeException e) {
      return onFailure(server, new ConsulException(Kind.BAD_RESPONSE, e.toString(), e));
    }
  }

  private synchronized void onResult(CatalogPart.Result found) throws ConsulException {
    if (context.monitor().hasFailedRecently()) {
      query.onServersFailed();
    }
    if (query.onAnswer(now(), found.headers(), found.entries())) {
      result = found;
      warned = false;
    }
  }

  private long onFailure(ConsulAddress server, ConsulException e) {
    // Faults of a server are logged once for all queries. These concern only this query.
    boolean ownFault = !ServerGroup.mayWorkElsewhere(e) && e.kind() != Kind.CANCELLED;
    log.atLevel(ownFault && !warned ? Level.WARN : Level.DEBUG)
        .log("could not read {} from Consul; retrying: {}", query, e.getMessage());
    warned |= ownFault;
    if (ServerGroup.mayWorkElsewhere(e) && !query.isDoubtful()) { // all have the same leader
      context.monitor().onFailure(server);
    }
    long spread = e.kind() == Kind.UNREACHABLE ? context.jitter().onBroken(now()) : 0;
    return query.onFailure(now(), e) + spread;
  }

  private long now() {
    return context.servers().nanoTime();
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
    step.cancel();
  }
}
