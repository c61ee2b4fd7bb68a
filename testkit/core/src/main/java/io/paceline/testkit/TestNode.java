package io.paceline.testkit;

import io.paceline.Paceline;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.wiring.PacelineInternals;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A member of a {@link TestCluster}, with its stub service if it has one. Injected faults treat
 * both as one process. They do not affect servers that the test has started itself. Like the
 * cluster, a node must be used by one thread at a time.
 */
public final class TestNode {
  private final Paceline paceline;
  private final NettyDriver driver;
  private final PeerAddress address;
  private final @Nullable StubServer stub;

  /**
   * A future for the end of the current pause, or null if the node is not paused. It completes with
   * true if the node resumes, and with false if it crashes.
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
    return paceline.name();
  }

  /** Returns the node itself, for registering and looking up services. The cluster closes it. */
  public Paceline paceline() {
    return paceline;
  }

  /** Returns whether the node has neither crashed nor left. A paused node counts as running. */
  public boolean isRunning() {
    return !driver.isClosed()
        && paceline.gossip().orElseThrow().localMember().status() == MemberStatus.ALIVE;
  }

  /**
   * Stops the node as {@code kill -9} would, even if it is paused. Gossip and stub connections are
   * closed, requests in progress get no response, and new connections are refused. This method
   * blocks until the ports are free, but not until peers have noticed. Idempotent.
   */
  public void crash() {
    closeStub();
    endPause(false);
    paceline.abort();
  }

  /**
   * Stops the node as SIGTERM would: it drains its services and leaves, and then the stub stops.
   * This method blocks as {@link Paceline#close} does, for about a second. A paused node is resumed
   * first. Idempotent.
   */
  public void leave() {
    resume();
    paceline.close();
    closeStub();
  }

  /**
   * Freezes the node as SIGSTOP or a long garbage collection would. Its gossip threads and timers
   * stop, while the kernel keeps its connections open and buffers incoming data. The stub accepts
   * requests, but begins to handle them only after {@link #resume}, so callers need a timeout. This
   * method blocks until the threads have stopped. Idempotent.
   *
   * <p>Lookups and DNS on a paused node answer from its last catalog. Its other operations, such as
   * a registration or {@link Paceline#close}, wait until it resumes.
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
            driver.stop("the node has crashed"); // before it answers what is queued
          }
        });
    driver
        .shared()
        .loops()
        .streams()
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
