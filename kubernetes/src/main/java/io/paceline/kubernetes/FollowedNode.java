package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.common.concurrent.OwnedThreads;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node whose pods this agent follows: its own, or one for which it stands in. Only one thread may
 * call {@link #mayRelease}; the rest is thread-safe.
 */
final class FollowedNode implements AutoCloseable {
  final String name;
  final PodWatch watch;
  private final PodTimes times;
  private final Thread thread;
  private volatile List<PodService> assumed = List.of();
  private OptionalLong handedOverAtNanos = OptionalLong.empty();

  /** Calls {@code onChange}, which must not block, after each change of the pods. */
  FollowedNode(String name, ApiServer server, PodTimes times, Runnable onChange) {
    this.name = name;
    this.times = times;
    watch = new PodWatch(name, server, times, onChange);
    thread = OwnedThreads.daemon("paceline-pods-watch", watch);
  }

  void start() {
    thread.start();
  }

  /** Returns whether the pods have been listed, and the API server is not lost. */
  boolean isCurrent() {
    return watch.hasList() && watch.outOfContact().compareTo(times.grace()) <= 0;
  }

  /** Returns the services of the last known pods. */
  List<PodService> services() {
    return watch.hasList() ? watch.services() : assumed;
  }

  /** Sets the services that count as the last known ones until the first list. */
  void assume(List<PodService> services) {
    assumed = services;
  }

  /** Returns the names of those services that their pods are allowed to register. */
  List<String> serviceNames(PodsConfig config) {
    return services().stream()
        .flatMap(
            service ->
                service.described().stream()
                    .map(ServiceInstance::service)
                    .filter(name -> config.allows(service.pod().namespace(), name)))
        .toList();
  }

  /** Returns the IP address of the node, if one of its pods shows it. */
  Optional<String> address() {
    return services().stream().flatMap(service -> service.nodeAddress().stream()).findAny();
  }

  /**
   * Returns whether another agent has served the node for so long that its instances have reached
   * all members.
   *
   * @param handedOver whether another agent serves the node now
   */
  boolean mayRelease(boolean handedOver) {
    long now = System.nanoTime();
    long since = handedOverAtNanos.orElse(now);
    handedOverAtNanos = handedOver ? OptionalLong.of(since) : OptionalLong.empty();
    return handedOver && now - since >= times.overlap().toNanos();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
