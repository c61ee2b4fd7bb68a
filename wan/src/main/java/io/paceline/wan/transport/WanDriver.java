package io.paceline.wan.transport;

import static java.util.Objects.requireNonNull;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.server.ListenException;
import io.paceline.common.concurrent.LoggedTask;
import io.paceline.common.memory.HeapBudget;
import io.paceline.common.validation.DisplayText;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.metrics.CertificateMetrics;
import io.paceline.gossip.storage.NodeStore;
import io.paceline.gossip.transport.EngineTimer;
import io.paceline.gossip.transport.Faults;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.LanPool;
import io.paceline.wan.engine.WanEngine;
import io.paceline.wan.engine.WanMemory;
import io.paceline.wan.engine.WanOutbox;
import io.paceline.wan.engine.WanStatus;
import io.paceline.wan.engine.WanStream;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link WanEngine} with real sockets and the system clock. It uses the node's stream event
 * loop, so that TLS and large service transfers never delay a gossip ack. Methods must be called on
 * that loop unless noted otherwise.
 */
public final class WanDriver implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WanDriver.class);

  private static final long DRAIN_MILLIS = 1_000;

  private final EventLoop loop;
  private final Faults faults;
  private final HeapBudget heap;
  private final WanTransport transport;
  private final Optional<WanTls> tls;
  private final EngineTimer timer;
  private final Consumer<WanEngine> afterBatch;

  private volatile @Nullable Channel server;
  private volatile boolean closed;
  private @Nullable WanEngine engine;
  private boolean inBatch;

  /**
   * Creates a driver whose engine is not started yet. May be called from any thread.
   *
   * @param afterBatch a callback that reads the engine's results
   */
  public WanDriver(NettyDriver node, Optional<WanTls> tls, Consumer<WanEngine> afterBatch) {
    NettyDriver.Shared shared = node.shared();
    this.loop = shared.loops().streams();
    this.faults = shared.faults();
    this.heap = shared.heap();
    this.afterBatch = afterBatch;
    this.transport = new WanTransport(shared, this, tls.map(WanTls::files));
    this.tls = tls;
    this.timer =
        new EngineTimer(
            loop, () -> requireNonNull(engine).nextDeadline(), () -> input(WanEngine::onDeadline));
  }

  /**
   * Binds the WAN port and returns its address. Must be called from outside the event loop, before
   * {@link #start}.
   */
  public InetSocketAddress bind(InetSocketAddress address) throws ListenException {
    Channel bound = transport.bind(address);
    server = bound;
    InetSocketAddress actual =
        new InetSocketAddress(
            address.getAddress(), ((InetSocketAddress) bound.localAddress()).getPort());
    LOG.info("listening for other datacenters on {}", PeerAddress.of(actual));
    return actual;
  }

  /**
   * Rebinds the WAN port to another address while the driver is running. Must be called from
   * outside the event loop.
   */
  public void rebind(InetSocketAddress address) throws ListenException {
    Channel old = requireNonNull(server);
    bind(address);
    execute(() -> requireNonNull(server).config().setAutoRead(engine != null));
    old.close().awaitUninterruptibly();
  }

  /** Starts the engine from its persisted state and begins accepting connections. */
  public void start(WanConfig config, LanPool pool, List<String> stored, NodeStore store) {
    RandomGenerator random = new SplittableRandom(new SecureRandom().nextLong());
    WanMemory memory = WanMemory.restore(stored, System.currentTimeMillis(), random);
    engine =
        new WanEngine(
            System.nanoTime(), config, pool, memory, random, new Output(transport, store), heap);
    timer.arm();
    tls.ifPresent(
        own ->
            loop.scheduleWithFixedDelay(
                LoggedTask.of(() -> checkCertificates(own)), 0, 1, TimeUnit.SECONDS));
    Channel bound = server;
    if (bound != null) {
      bound.config().setAutoRead(true);
    }
  }

  private void checkCertificates(WanTls own) {
    Instant time = Instant.now();
    own.problem(time)
        .ifPresentOrElse(
            text -> input((running, now) -> running.onProblem(now, text)),
            () -> own.files().warnOfExpiry(time));
    transport.verifyPeers(time);
  }

  /** Returns the certificate expiry metrics. Thread-safe. */
  public List<Metric> metrics() {
    return tls.map(own -> CertificateMetrics.of("wan", own.files())).orElse(List.of());
  }

  /** Passes an input and the current time to the engine. Exceptions are logged as bugs. */
  public void input(ObjLongConsumer<WanEngine> input) {
    WanEngine running = engine;
    if (running == null || closed) {
      return;
    }
    try {
      input.accept(running, System.nanoTime());
    } catch (RuntimeException | Error e) {
      faults.bug("WAN engine", e);
    }
    timer.onSocketActivity();
    if (!inBatch) {
      inBatch = true;
      execute(
          () -> {
            inBatch = false;
            timer.arm();
            afterBatch.accept(running);
          });
    }
  }

  /** Returns the engine's status, or empty if it has not started. Thread-safe. */
  public CompletableFuture<Optional<WanStatus>> status() {
    try {
      return CompletableFuture.supplyAsync(
          () -> Optional.ofNullable(engine).map(running -> running.status(System.nanoTime())),
          loop);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(new IllegalStateException("the node is closed", e));
    }
  }

  /** Runs a task on the loop, unless the loop has shut down. Thread-safe. */
  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("dropped a task: the node is closed");
    }
  }

  /**
   * Stops the engine and releases the port. Must be called from outside the event loop, before the
   * node's driver is closed.
   */
  @Override
  public void close() {
    try {
      // Wait for queued tasks to run, since they may still need to send the final instance
      // removals.
      loop.submit(() -> {}).awaitUninterruptibly(DRAIN_MILLIS);
    } catch (RejectedExecutionException e) {
      LOG.debug("the node is already closed");
    }
    closed = true;
    Channel bound = server;
    if (bound != null && bound.isOpen()) {
      bound.close().awaitUninterruptibly();
    }
    transport.close();
  }

  private record Output(WanTransport transport, NodeStore data) implements WanOutbox {
    @Override
    public void store(List<String> lines) {
      data.keepDatacenters(lines);
    }

    @Override
    public WanStream connect(HostAndPort address, boolean inPool) {
      return transport.connect(address, inPool);
    }

    @Override
    public void info(String text) {
      LOG.info("{}", DisplayText.line(text));
    }

    @Override
    public void warn(String text) {
      LOG.warn("{}", text);
    }
  }
}
