package io.paceline.kubernetes;

import io.paceline.concurrent.OwnedThreads;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The kubelet of this agent's node. If it has ended when the agent stops, the whole node is
 * shutting down. A kubelet that has never responded may use another port, so its silence proves
 * nothing. Thread-safe.
 */
final class OwnKubelet {
  private final FollowedNode node;
  private final AtomicBoolean probed = new AtomicBoolean();
  private volatile boolean hasResponded;

  OwnKubelet(FollowedNode node) {
    this.node = node;
  }

  /** Probes the kubelet in the background, the first time that the node's address is known. */
  void probeOnce() {
    if (node.address().isPresent() && probed.compareAndSet(false, true)) {
      OwnedThreads.daemon("paceline-pods-probe", () -> hasResponded = runs()).start();
    }
  }

  /** Returns whether the kubelet responded before and does not respond now. It blocks. */
  boolean hasEnded() {
    return hasResponded && !runs();
  }

  private boolean runs() {
    return node.address().map(Kubelet::runsAt).orElse(true);
  }
}
