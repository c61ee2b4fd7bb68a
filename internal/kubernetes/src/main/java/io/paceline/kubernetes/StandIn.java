package io.paceline.kubernetes;

import io.paceline.concurrent.OwnedThreads;
import io.paceline.ratelimit.TokenBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This agent's work for another node, whose own agent is away. It follows the node's pods, and a
 * thread finds out whether the node itself is still there.
 */
final class StandIn implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StandIn.class);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(10);

  final FollowedNode node;
  private final ApiServer server;
  private final Runnable onChange;
  private final Thread thread;
  private final TokenBucket lookups = TokenBucket.onePer(LOOKUP_INTERVAL);
  private volatile boolean running;
  private volatile boolean deleted;

  /** Calls {@code onChange}, which must not block, after each change of the pods or the state. */
  StandIn(String name, ApiServer server, PodTimes times, Runnable onChange) {
    this.server = server;
    this.onChange = onChange;
    node = new FollowedNode(name, server, times, onChange);
    thread = OwnedThreads.daemon("paceline-pods-probe", this::probeUntilClosed);
    node.start();
    thread.start();
  }

  /** Returns whether the pods are listed and the kubelet runs, so that they may be offered. */
  boolean isRunning() {
    return running;
  }

  /** Returns whether the API server has said, at the last lookup, that the node does not exist. */
  boolean isDeleted() {
    return deleted;
  }

  private void probeUntilClosed() {
    boolean responded = false;
    try {
      while (true) {
        node.watch.awaitFirstList();
        // If no pod shows the node's address, nothing speaks against the API server's list.
        boolean responds = node.watch.hasList() && node.address().map(Kubelet::runsAt).orElse(true);
        running = responds || responded; // one failed probe may be a restart of the kubelet
        responded = responds;
        onChange.run();
        if ((!running || node.services().isEmpty()) && lookups.tryTake(System.nanoTime())) {
          lookUp();
        }
        TimeUnit.MILLISECONDS.sleep(PROBE_INTERVAL.toMillis());
      }
    } catch (InterruptedException e) {
      log.debug("stopped probing {}", node.name);
    }
  }

  private void lookUp() throws InterruptedException {
    try {
      deleted = server.isDeleted(node.name);
    } catch (IOException e) {
      log.debug("could not look up the node {}", node.name, e);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    node.close();
  }
}
