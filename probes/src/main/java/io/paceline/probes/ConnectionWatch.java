package io.paceline.probes;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.local.Prober.WatchEnd;
import io.paceline.catalog.registry.probe.Probe;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Holds one idle connection to the target of a check, and replaces it when the server closes it.
 * The kernel closes the connections of a process that ends, and then no new one gets a response
 * (rule S5). Confined to the event loop, except for {@link #start}.
 */
final class ConnectionWatch {
  /** A server that closes several connections in a row sooner than this is not watched. */
  private static final long SHORT_LIFE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How many short-lived connections in a row are tolerated. It is more than one, because a dying
   * process still accepts connections for a moment.
   */
  private static final int SHORT_LIVES_MAX = 3;

  /** The test pauses a single-threaded server for this time, plus twice that of a response. */
  private static final long TEST_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long TEST_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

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
    } else if (shortLives > SHORT_LIVES_MAX) {
      end.complete(WatchEnd.UNSUITABLE);
    } else {
      connect();
    }
  }

  /** Completes with an idle channel, after a response if the protocol has one. */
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
   * Opens a connection, and tests whether the server still serves other clients. A server with one
   * thread may offer keep-alive, and then serves no other client until that connection ends.
   * Nothing in its response says so; only a second connection shows it.
   */
  private CompletableFuture<Channel> openAndTest(ProbeRun run) {
    long begun = System.nanoTime();
    return open(run)
        .thenCompose(
            first -> {
              long limit =
                  Math.min(TEST_MIN_NANOS + 2 * (System.nanoTime() - begun), TEST_MAX_NANOS);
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

  /** A run that lasts as long as its channel. */
  private final class Connection {
    /** Also fails, or is cancelled, if the channel does not open in time. */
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
