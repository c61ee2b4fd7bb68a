package io.paceline.consul.client;

import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.status.ConsulException;
import io.paceline.ratelimit.Backoff;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a stale blocking query, so that an engine learns of a change without polling. A response
 * is only a hint: it may be outdated or repeat the previous one, and a frozen server sends none.
 * The engine must therefore confirm a change before it acts. This class belongs to the driver's
 * thread.
 */
public final class ChangeWatch implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ChangeWatch.class);

  /** The longest wait. This watch has no probe, so it notices a frozen server only by a timeout. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(55);

  private static final Duration GAP = Duration.ofSeconds(1);

  /** Receives each response. */
  @FunctionalInterface
  public interface Listener {
    void onResponse(ConsulResponse response) throws ConsulException;
  }

  private final ServerGroup servers;
  private final List<String> path;
  private final Listener listener;
  private final Backoff backoff;
  private final Alarm next;

  private ConsulAddress server;
  private long index; // valid for that server only
  private Pending<?> running = Pending.done();
  private boolean closed;

  /** Starts watching the path below {@code /v1}. */
  public ChangeWatch(ServerGroup servers, List<String> path, Listener listener) {
    this.servers = servers;
    this.path = path;
    this.listener = listener;
    this.backoff = Backoff.withFullJitter(GAP, Duration.ofSeconds(30), servers.random());
    this.server = servers.pick(null);
    this.next = new Alarm(servers.driver(), this::ask);
    next.set(GAP.toNanos());
  }

  private void ask() {
    Duration wait = Collections.min(List.of(servers.blockingWait(), WAIT_MAX));
    Duration deadline = ConsulRequest.blockingDeadline(servers.config(), wait);
    ConsulRequest query =
        ConsulRequest.get(deadline, path.toArray(String[]::new))
            .with(ReadConsistency.STALE)
            .with("wait", wait.toMillis() + "ms");
    Pending<Long> answered =
        servers
            .sendTo(server, query.with("index", Long.toString(index)))
            .map(
                response -> {
                  listener.onResponse(response);
                  return response.headers().index().orElse(0);
                });
    running = answered;
    answered.onResult(this::onIndex, this::onFailure);
  }

  /** Resets an index that has gone backwards, as Consul's documentation requires. */
  private void onIndex(long answered) {
    index = answered < index ? 0 : answered;
    if (index > 0) {
      backoff.reset();
    }
    askAgain(index > 0 ? 0 : backoff.nextNanos());
  }

  private void onFailure(ConsulException e) {
    log.debug("could not watch {}; retrying: {}", path, e.getMessage());
    server = servers.pick(server);
    index = 0;
    askAgain(backoff.nextNanos());
  }

  private void askAgain(long extraNanos) {
    if (!closed) {
      next.set(GAP.toNanos() + extraNanos);
    }
  }

  @Override
  public void close() {
    closed = true;
    next.cancel();
    running.cancel();
  }
}
