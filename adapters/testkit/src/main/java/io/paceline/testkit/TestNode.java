package io.paceline.testkit;

import io.paceline.Paceline;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.transport.NettyDriver;
import io.paceline.internal.wiring.PacelineInternals;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A member of a {@link TestCluster}, together with its stub service, if any. Injected faults affect
 * both as if they were one process, but do not affect servers that the test started itself. Like
 * the cluster, a node must be used by one thread at a time.
 */
public final class TestNode {
  private final Paceline paceline;
  private final NettyDriver driver;
  private final PeerAddress address;
  private final @Nullable StubServer stub;

  /**
   * Completes when the current pause ends: with true if the node resumes, or false if it crashes.
   * Null while the node is not paused.
   */
  private @Nullable CompletableFuture<Boolean> pause;

  TestNode(Paceline paceline, @Nullable StubServer stub, TestNetwork network) {
    this.paceline = paceline;
    this.driver = driverOf(paceline);
    this.address = PeerAddress.of(paceline.gossip().orElseThrow().address());
    this.stub = stub;
    driver.route(network.attach(address));
  }

  static NettyDriver driverOf(Paceline paceline) {
    return PacelineInternals.runtime(paceline).gossipNode().driver();
  }

  /** Returns the member's name. */
  public String name() {
    return paceline.node();
  }

  /**
   * Returns the underlying {@code Paceline}, for registering and looking up services. The cluster
   * is responsible for closing it.
   */
  public Paceline paceline() {
    return paceline;
  }

  /** Returns whether the node has neither crashed nor left. A paused node counts as running. */
  public boolean isRunning() {
    return !driver.isClosed()
        && paceline.gossip().orElseThrow().localMember().status() == MemberStatus.ALIVE;
  }

  /**
   * Simulates {@code kill -9}, even if the node is paused. Gossip and stub connections are closed,
   * in-flight requests get no response, and new connections are refused. This method blocks until
   * the ports are free, but does not wait for peers to detect the crash. Idempotent.
   */
  public void crash() {
    closeStub();
    endPause(false);
    paceline.abort();
  }

  /**
   * Simulates SIGTERM. The node drains its services, leaves the cluster and then stops its stub.
   * Like {@link Paceline#close}, this method blocks for about a second. A paused node is resumed
   * first. Idempotent.
   */
  public void leave() {
    resume();
    paceline.close();
    closeStub();
  }

  /**
   * Freezes the node, simulating SIGSTOP or a long GC pause. Its gossip threads and timers stop,
   * while the kernel keeps its connections open and buffers incoming data. The stub accepts
   * requests but does not handle them until {@link #resume}, so callers need a timeout. This method
   * blocks until the threads have stopped. Idempotent.
   *
   * <p>A paused node still answers lookups and DNS queries from its last known catalog. Other
   * operations, such as registration and {@link Paceline#close}, block until it resumes.
   *
   * @throws IllegalStateException if the node is not running
   */
  public void pause() {
    if (!isRunning()) {
      throw new IllegalStateException("could not pause " + name() + ": it is not running");
    }
    if (pause != null) {
      return;
    }
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    pause = end;
    if (stub != null) {
      stub.holdUntil(end);
    }
    CompletableFuture<Void> engineStopped = new CompletableFuture<>();
    CompletableFuture<Void> streamsStopped = new CompletableFuture<>();
    driver.execute(
        () -> {
          engineStopped.complete(null);
          if (!end.join()) {
            // Stop the driver now, so that it does not respond to messages queued during the pause.
            driver.stop("the node has crashed");
          }
        });
    driver
        .streamLoop()
        .execute(
            () -> {
              streamsStopped.complete(null);
              end.join();
            });
    CompletableFuture.allOf(engineStopped, streamsStopped).join();
  }

  /**
   * Resumes the node if it is paused. The stub then responds to the waiting requests. This method
   * does not block.
   */
  public void resume() {
    endPause(true);
  }

  private void endPause(boolean runsOn) {
    if (pause != null) {
      pause.complete(runsOn);
      pause = null;
    }
  }

  private void closeStub() {
    if (stub != null) {
      stub.close();
    }
  }

  boolean isPaused() {
    return pause != null;
  }

  PeerAddress address() {
    return address;
  }

  /** Returns the member's name. */
  @Override
  public String toString() {
    return name();
  }
}
