package io.paceline.kubernetes;

import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.kubernetes.PodFacts.Listing;
import java.util.List;
import java.util.Optional;

/**
 * A node whose pods this agent watches, either as that node's own agent or as a stand-in.
 * Thread-safe.
 */
final class FollowedNode implements AutoCloseable {
  final String name;
  final PodWatch watch;
  private final PodTimes times;
  private final Thread thread;
  private volatile List<PodService> assumed = List.of();

  /** Creates a watcher that calls {@code onChange} (which must not block) on pod changes. */
  FollowedNode(String name, ApiServer server, PodTimes times, Runnable onChange) {
    this.name = name;
    this.times = times;
    watch = new PodWatch(name, server, times, onChange);
    thread = OwnedThreads.daemon("paceline-pods-watch", watch);
  }

  void start() {
    thread.start();
  }

  Listing listing() {
    if (!watch.hasList()) {
      return Listing.NONE;
    }
    return watch.outOfContact().compareTo(times.grace()) <= 0 ? Listing.CURRENT : Listing.STALE;
  }

  /** Returns the services from the node's last known pod list. */
  List<PodService> services() {
    return watch.hasList() ? watch.services() : assumed;
  }

  /** Sets the fallback services to use until the first pod list arrives. */
  void assume(List<PodService> services) {
    assumed = services;
  }

  /** Returns the IP address of the node, if one of its pods reports it. */
  Optional<String> address() {
    return services().stream().flatMap(service -> service.nodeAddress().stream()).findAny();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
