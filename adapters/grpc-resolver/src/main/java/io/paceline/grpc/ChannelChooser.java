package io.paceline.grpc;

import io.grpc.LoadBalancer.Helper;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import io.paceline.catalog.selection.Chosen;
import io.paceline.catalog.selection.Routing;
import io.paceline.catalog.selection.Selection;
import io.paceline.catalog.selection.ServiceChooser;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * A service's chooser as a channel uses it. It tells the resolver of ejections, and has no
 * instances once the catalog is closed: an exception on gRPC's threads would break the calls that
 * are under way while an application stops. Safe for use by many threads.
 */
final class ChannelChooser {
  private final ServiceChooser chooser;
  private final ServiceCatalog catalog;
  private final Helper helper;

  /** The selection that the resolver knows, or has been asked to read. */
  private final AtomicReference<Selection> resolved;

  ChannelChooser(
      ServiceChooser chooser, ServiceCatalog catalog, Selection resolved, Helper helper) {
    this.chooser = chooser;
    this.catalog = catalog;
    this.resolved = new AtomicReference<>(resolved);
    this.helper = helper;
  }

  Optional<Chosen> choose(Predicate<ServiceEntry> isUsable) {
    try {
      Optional<Chosen> chosen = chooser.choose(Routing.DEFAULT, isUsable);
      if (chosen.isEmpty()) {
        refreshIfChanged(); // another user of the chooser may have ejected the connected instances
      }
      return chosen;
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

  /**
   * Returns whether an instance of an earlier selection is unchanged, and neither draining nor
   * ejected. It may have left the selection all the same, in favour of a nearer one.
   */
  boolean isStillEligible(ServiceEntry entry) {
    try {
      return !isWithdrawn(entry)
          && entry.instance().drainingUntil().isEmpty()
          && !chooser.isEjected(entry);
    } catch (IllegalStateException closed) {
      return false;
    }
  }

  /**
   * Returns whether an instance of an earlier selection has changed or is gone. After the catalog
   * is closed, none is, so that an application can finish its calls.
   */
  boolean isWithdrawn(ServiceEntry entry) {
    try {
      return catalog.lookup(entry.instance().service(), entry::equals).isEmpty();
    } catch (IllegalStateException closed) {
      return false;
    }
  }

  void end(CallAttempt attempt, CallOutcome outcome) {
    attempt.end(outcome);
    refreshIfChanged();
  }

  void end(CallAttempt attempt, int httpStatus) {
    attempt.end(httpStatus);
    refreshIfChanged();
  }

  @SuppressWarnings("ReferenceEquality") // a selection is replaced only when something changed
  private void refreshIfChanged() {
    Selection now = selection();
    if (resolved.getAndSet(now) != now) {
      helper.getSynchronizationContext().execute(helper::refreshNameResolution);
    }
  }
}
