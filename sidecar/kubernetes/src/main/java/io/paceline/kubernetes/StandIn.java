package io.paceline.kubernetes;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.ratelimit.TokenBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands in for the unavailable agent of another node. It watches that node's pods, and a
 * background thread checks whether the node itself is still up.
 */
final class StandIn implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StandIn.class);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(10);

  final FollowedNode node;
  private final ApiServer server;
  private final Kubelet kubelet;
  private final Runnable onChange;
  private final Thread thread;
  private final TokenBucket lookups = TokenBucket.onePer(LOOKUP_INTERVAL);
  private volatile boolean running;
  private volatile boolean deleted;
  private boolean hasCopied; // only accessed by the thread that calls copyOnce()

  /** Starts a stand-in. {@code onChange} is called on pod and state changes and must not block. */
  StandIn(String name, ApiServer server, Kubelet kubelet, PodTimes times, Runnable onChange) {
    this.server = server;
    this.kubelet = kubelet;
    this.onChange = onChange;
    node = new FollowedNode(name, server, times, onChange);
    thread = OwnedThreads.daemon("paceline-pods-probe", this::probeUntilClosed);
    node.start();
    thread.start();
  }

  /**
   * Copies the pods registered by the node's agent before gossip hides them. The copy is a fallback
   * in case the API server is also down, much like a Kubernetes Service keeps its last known
   * endpoints.
   */
  void copyOnce(Set<String> agents, ServiceCatalog catalog) {
    if (!hasCopied && !agents.isEmpty() && !node.watch.hasList()) {
      hasCopied = true;
      node.assume(PodService.registeredBy(agents, node.name, catalog.snapshot()));
    }
  }

  /**
   * Returns whether the node's pods are known and its kubelet is running, so that the pods can be
   * registered.
   */
  boolean isRunning() {
    return running;
  }

  /** Returns whether the last API server lookup found that the node does not exist. */
  boolean isDeleted() {
    return deleted;
  }

  private void probeUntilClosed() {
    boolean responded = false;
    try {
      while (true) {
        node.watch.awaitFirstList(PROBE_INTERVAL);
        boolean listed = node.watch.hasList();
        Optional<String> address = node.address();
        // If no pod reports the node's address, we can't probe it, so trust the API server's list.
        boolean responds = address.map(kubelet::runsAt).orElse(listed);
        // Tolerate a single failed probe, because the kubelet may just be restarting.
        running = responds || responded;
        responded = responds;
        if (!running && address.isPresent()) {
          // Discard the fallback pods. If the node is rebooting, the kubelet will come back without
          // them.
          node.assume(List.of());
        }
        onChange.run();
        if (listed) {
          if ((!running || node.services().isEmpty()) && lookups.tryTake(System.nanoTime())) {
            lookUp();
          }
          TimeUnit.MILLISECONDS.sleep(PROBE_INTERVAL.toMillis());
        }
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
