package io.paceline.catalog.balancer.engine;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import java.util.Optional;

/**
 * An instance that a {@link ServiceChooser} chose. Calls without a {@link Routing} share one object
 * for each instance. Thread-safe.
 */
public final class Chosen {
  /** This object as an optional. It is cached, so that choosing allocates nothing. */
  final Optional<Chosen> present = Optional.of(this);

  private final Balancer chooser;
  private final ServiceEntry entry;
  private final InstanceLoad load;
  private final Routing routing;

  Chosen(Balancer chooser, ServiceEntry entry, InstanceLoad load) {
    this(chooser, entry, load, Routing.DEFAULT);
  }

  private Chosen(Balancer chooser, ServiceEntry entry, InstanceLoad load, Routing routing) {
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
   * Reports the start of a call. The caller must end the returned attempt. Ejection and the
   * least-loaded strategy consider only the calls that are reported.
   */
  public CallAttempt begin() {
    return chooser.begin(this);
  }

  /** Returns this instance as the choice for a call with the given routing. */
  Chosen with(Routing value) {
    return value.equals(routing) ? this : new Chosen(chooser, entry, load, value);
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
