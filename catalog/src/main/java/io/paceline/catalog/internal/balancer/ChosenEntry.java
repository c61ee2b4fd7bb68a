package io.paceline.catalog.internal.balancer;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import java.util.Optional;

/**
 * An instance selected by a {@link ServiceChooser}. Calls without a {@link Routing} reuse one
 * object per instance. Thread-safe.
 */
public final class ChosenEntry {
  /** This object wrapped in an {@code Optional}, cached to avoid an allocation on every call. */
  final Optional<ChosenEntry> present = Optional.of(this);

  private final Balancer chooser;
  private final ServiceEntry entry;
  private final InstanceLoad load;
  private final Routing routing;

  ChosenEntry(Balancer chooser, ServiceEntry entry, InstanceLoad load) {
    this(chooser, entry, load, Routing.DEFAULT);
  }

  private ChosenEntry(Balancer chooser, ServiceEntry entry, InstanceLoad load, Routing routing) {
    this.chooser = chooser;
    this.entry = entry;
    this.load = load;
    this.routing = routing;
  }

  /** Returns the instance. */
  public ServiceEntry entry() {
    return entry;
  }

  /**
   * Reports the start of a call. The caller must end the returned attempt. Only reported calls
   * count toward ejection and the least-loaded strategy.
   */
  public CallAttempt begin() {
    return chooser.begin(this);
  }

  /** Returns a {@code ChosenEntry} for the same instance with the given routing. */
  ChosenEntry with(Routing value) {
    return value.equals(routing) ? this : new ChosenEntry(chooser, entry, load, value);
  }

  Routing routing() {
    return routing;
  }

  Balancer chooser() {
    return chooser;
  }

  InstanceLoad load() {
    return load;
  }
}
