package io.paceline.grpc;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.engine.Balancer;
import io.paceline.catalog.balancer.engine.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A service's chooser as one channel uses it. The channel's resolver passes it to the load
 * balancer, and so learns which further instances the calls need. Safe for use by many threads.
 */
final class ChannelChooser {
  final Balancer chooser;

  /** How long calls wait for a handshake before its instance is ejected. */
  final Duration failoverTime;

  /** Instances that the filter of a call has needed, such as a canary in another zone. */
  private final Set<InstanceKey> requested = ConcurrentHashMap.newKeySet();

  private volatile boolean isInUse;

  ChannelChooser(Balancer chooser, Duration failoverTime) {
    this.chooser = chooser;
    this.failoverTime = failoverTime;
  }

  /** Records that the channel has the policy {@code paceline}. */
  void markInUse() {
    isInUse = true;
  }

  boolean isInUse() {
    return isInUse;
  }

  /** Asks for a lasting connection to the instance. Returns whether that is new. */
  boolean request(InstanceKey instance) {
    return requested.add(instance);
  }

  /** Returns the requested instances, and forgets those that are no longer eligible. */
  List<ServiceEntry> requested() {
    List<ServiceEntry> eligible = new ArrayList<>();
    for (InstanceKey instance : List.copyOf(requested)) {
      if (!eligible.addAll(chooser.selection(Routing.only(instance::matches)).entries())) {
        requested.remove(instance);
      }
    }
    return eligible;
  }

  // These methods do not throw once the catalog is closed. An exception on gRPC's threads would
  // break the calls that are under way while an application stops.

  Selection selection() {
    try {
      return chooser.selection();
    } catch (IllegalStateException closed) {
      return Selection.EMPTY;
    }
  }

  /** Reports that the instance accepts no connection. Returns whether that has ejected it. */
  boolean reportFailure(ServiceEntry entry) {
    try {
      boolean wasEjected = chooser.isEjected(entry);
      chooser
          .choose(Routing.only(InstanceKey.of(entry)::matches))
          .ifPresent(chosen -> chosen.begin().end(CallOutcome.CONNECT_FAILURE));
      return !wasEjected && chooser.isEjected(entry);
    } catch (IllegalStateException closed) {
      return false;
    }
  }

  /**
   * Returns whether an instance of an earlier selection is unchanged, and neither draining nor
   * ejected. It may have left the selection all the same, in favour of a nearer one.
   */
  boolean isStillEligible(ServiceEntry entry) {
    try {
      return !chooser.catalog().lookup(entry.instance().service(), entry::equals).isEmpty()
          && entry.instance().drainingUntil().isEmpty()
          && !chooser.isEjected(entry);
    } catch (IllegalStateException closed) {
      return false;
    }
  }
}
