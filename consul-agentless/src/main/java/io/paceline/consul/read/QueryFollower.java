package io.paceline.consul.read;

import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.client.Backoff;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.Pause;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import io.paceline.consul.status.ReadStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats one {@link BlockingQuery} on a thread of its own, and publishes the results. */
public final class QueryFollower implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(QueryFollower.class);

  /** How often a server that is too far behind is exchanged for another. */
  private static final long MOVE_NANOS = Duration.ofSeconds(30).toNanos();

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);
  private static final Duration BACKOFF_LONGEST = Duration.ofSeconds(30);

  private final ServerGroup servers;
  private final BlockingQuery state;
  private final CatalogPart part;
  private final ReconnectJitter jitter;

  private final CompletableFuture<Void> first = new CompletableFuture<>();
  private final Cancellation cancellation = new Cancellation();
  private final Pause pause = new Pause();

  private @Nullable ConsulAddress server;
  private long movedAt;

  public QueryFollower(
      ServerGroup servers, ConsulCatalogConfig config, CatalogPart part, ReconnectJitter jitter) {
    this.servers = servers;
    this.part = part;
    this.jitter = jitter;
    this.state =
        new BlockingQuery(
            part.path(),
            config.consistency(),
            config.maxStale(),
            servers.config(),
            new Backoff(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random()),
            servers.nanoTime());
  }

  public QueryFollower start() {
    OwnedThreads.daemon("paceline-consul-watch-" + part.path().get(part.path().size() - 1), this)
        .start();
    return this;
  }

  /** Completed when the first result is published; cancelled by closing. */
  public CompletableFuture<Void> first() {
    return first;
  }

  public ReadStatus freshness() {
    return state.freshness(servers.nanoTime());
  }

  @Override
  public void run() {

    try {
      long wait = state.reserve(servers.nanoTime());
      while (pause.forNanos(wait)) {
        wait = Math.max(ask(), state.reserve(servers.nanoTime()));
      }
    } catch (RuntimeException | Error e) {
      log.error("stopped following {}: internal error", state, e);
      first.completeExceptionally(e);
      throw e;
    } finally {

      first.cancel(false);
    }
  }

  /** Sends one request and returns the minimum delay before the next. */
  private long ask() {
    long asked = servers.nanoTime();
    try {
      ConsulAddress at = server(asked);
      CatalogPart.Result result = part.read(at, state.next(at), cancellation);
      state.onAnswer(servers.nanoTime(), result.headers(), result.entries());
      if (!state.isDoubtful()) {
        part.publish(result, cancellation);
        first.complete(null);
      }
      return 0;
    } catch (ConsulException e) {
      return onFailure(asked, e);
    }
  }

  private ConsulAddress server(long now) {
    boolean move = state.shouldMove() && now - movedAt >= MOVE_NANOS;
    if (server == null || move) {
      server = servers.pick(server);
      movedAt = now;
    }
    return server;
  }

  private long onFailure(long asked, ConsulException e) {
    if (e.kind() == Kind.CANCELLED) {
      return 0;
    }

    long now = servers.nanoTime();
    log.debug("could not read {}; retrying: {}", state, e.getMessage());
    if (e.kind() != Kind.OVERLOADED) {
      server = servers.pick(server);
      movedAt = now;
    }
    long broken = e.kind() == Kind.UNREACHABLE ? jitter.onBroken(now) : 0;
    return state.onFailure(now - asked, e) + broken;
  }

  public void close() {
    pause.close();
    cancellation.cancel();
  }
}
