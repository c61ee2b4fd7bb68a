package io.paceline.probes.internal;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.paceline.catalog.internal.probe.Probe;
import io.paceline.catalog.internal.registry.Prober.WatchEnd;
import io.paceline.catalog.registry.CheckResult;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Detects crashes by holding an idle connection to a check's target, and reconnecting when it
 * closes. When a process exits, the kernel closes its connections and the reconnect fails (rule
 * S5). Confined to the event loop, except for {@link #start}.
 */
final class ConnectionWatch {
  /**
   * Connections that close within this time count as short-lived. The watch gives up after several
   * in a row.
   */
  private static final long SHORT_LIFE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The number of consecutive short-lived connections to tolerate. Several are allowed because a
   * dying process briefly keeps accepting connections.
   */
  private static final int MAX_SHORT_LIVES = 3;

  /**
   * The minimum timeout for testing whether a server handles concurrent connections. The test
   * blocks a single-threaded server for this long plus twice its response time.
   */
  private static final long MIN_TEST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long MAX_TEST_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private final Probe probe;
  private final Duration timeout;
  private final EventLoop loop;
  private final TargetResolver resolver;
  private final CompletableFuture<WatchEnd> end = new CompletableFuture<>();

  private Runnable close = () -> {};
  private boolean established;
  private int shortLives;

  ConnectionWatch(Probe probe, Duration timeout, EventLoop loop, TargetResolver resolver) {
    this.probe = probe;
    this.timeout = timeout;
    this.loop = loop;
    this.resolver = resolver;
  }

  /** Starts the watch. Cancelling the returned future ends the watch. */
  CompletableFuture<WatchEnd> start() {
    end.whenCompleteAsync((how, cancelled) -> close.run(), loop);
    loop.execute(this::connect);
    return end;
  }

  private void connect() {
    if (end.isDone()) {
      return;
    }
    boolean tests = !established && probe instanceof Probe.Http;
    Connection connection = new Connection(tests ? this::openAndTest : this::open);
    long begun = System.nanoTime();
    close = connection::close;
    connection.closed.whenCompleteAsync(
        (result, failure) -> onClosed(connection.wasOpen, System.nanoTime() - begun), loop);
  }

  private void onClosed(boolean wasOpen, long lifeNanos) {
    established |= wasOpen;
    shortLives = lifeNanos < SHORT_LIFE_NANOS ? shortLives + 1 : 0;
    if (!wasOpen) {
      end.complete(established ? WatchEnd.LOST : WatchEnd.UNSUITABLE);
    } else if (shortLives > MAX_SHORT_LIVES) {
      end.complete(WatchEnd.UNSUITABLE);
    } else {
      connect();
    }
  }

  /**
   * Opens a channel and, except for plain TCP probes, sends one request. The returned future
   * completes once the channel is idle.
   */
  private CompletableFuture<Channel> open(ProbeRun run) {
    if (probe instanceof Probe.Http http) {
      return new HttpProbe(http, run).keepAlive();
    } else if (probe instanceof Probe.Grpc grpc) {
      return new GrpcProbe(grpc, run.timeoutMillis()).keepAlive(run, grpc.target(), grpc.tls());
    } else if (probe instanceof Probe.H2Ping ping) {
      return new H2PingProbe(ping.target()).keepAlive(run, ping.target(), ping.tls());
    }
    Probe.Tcp tcp = (Probe.Tcp) probe;
    return run.connect(tcp.target(), tcp.tls(), /* protocol= */ null, new ResponseLimit("bytes"));
  }

  /**
   * Opens a connection and tests whether the server can still serve other clients. A
   * single-threaded server may offer keep-alive and then block everything else until that
   * connection closes. The only way to detect this is to open a second connection.
   */
  private CompletableFuture<Channel> openAndTest(ProbeRun run) {
    long begun = System.nanoTime();
    return open(run)
        .thenCompose(
            first -> {
              long limit =
                  Math.min(MIN_TEST_NANOS + 2 * (System.nanoTime() - begun), MAX_TEST_NANOS);
              Future<?> unblock = loop.schedule(() -> first.close(), limit, TimeUnit.NANOSECONDS);
              Connection second =
                  new Connection(
                      other -> open(other).thenApply(channel -> channel.close().channel()));
              return second.closed.thenCompose(
                  served ->
                      unblock.cancel(false) && first.isActive()
                          ? CompletableFuture.completedFuture(first)
                          : CompletableFuture.failedFuture(new IOException("not kept alive")));
            });
  }

  /** A probe run that stays active until its channel closes. */
  private final class Connection {
    /**
     * Completes when the channel closes. Fails or is canceled if the channel does not open in time.
     */
    final CompletableFuture<CheckResult> closed;

    boolean wasOpen;

    Connection(Function<ProbeRun, CompletableFuture<Channel>> opener) {
      Future<?> late = loop.schedule(this::close, timeout.toNanos(), TimeUnit.NANOSECONDS);
      closed =
          new ProbeRun(loop, resolver, timeout)
              .start(
                  run ->
                      opener
                          .apply(run)
                          .thenCompose(
                              channel -> {
                                late.cancel(false);
                                wasOpen = true;
                                return ProbeRun.toFuture(channel.closeFuture());
                              })
                          .thenApply(ok -> CheckResult.PASSING));
      closed.whenComplete((result, failure) -> late.cancel(false));
    }

    void close() {
      closed.cancel(false);
    }
  }
}
