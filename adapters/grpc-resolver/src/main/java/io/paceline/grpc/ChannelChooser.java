package io.paceline.grpc;

import io.grpc.LoadBalancer.Helper;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import io.paceline.catalog.selection.Chosen;
import io.paceline.catalog.selection.Selection;
import io.paceline.catalog.selection.ServiceChooser;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A service's chooser as a channel uses it. It tells the resolver of ejections, and has no
 * instances once the catalog is closed: an exception on gRPC's threads would break the calls that
 * are under way while an application stops. Safe for use by many threads.
 */
final class ChannelChooser {
  private final ServiceChooser chooser;
  private final Helper helper;

  ChannelChooser(ServiceChooser chooser, Helper helper) {
    this.chooser = chooser;
    this.helper = helper;
  }

  Optional<Chosen> choose(Predicate<ServiceEntry> isUsable) {
    try {
      return chooser.choose("", isUsable);
    } catch (IllegalStateException closed) {
      return Optional.empty();
    }
  }

  Selection selection() {
    try {
      return chooser.selection();
    } catch (IllegalStateException closed) {
      return Selection.EMPTY;
    }
  }

  boolean isStillEligible(ServiceEntry entry) {
    try {
      return chooser.isStillEligible(entry);
    } catch (IllegalStateException closed) {
      return false;
    }
  }

  @SuppressWarnings("ReferenceEquality") // a selection is replaced only when something changed
  void end(CallAttempt attempt, CallOutcome outcome) {
    Selection before = selection();
    attempt.end(outcome);
    if (selection() != before) {
      helper.getSynchronizationContext().execute(helper::refreshNameResolution);
    }
  }
}
