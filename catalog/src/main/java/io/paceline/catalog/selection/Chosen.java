package io.paceline.catalog.selection;

import io.paceline.catalog.ServiceEntry;
import java.util.Optional;

/**
 * An instance that a {@link ServiceChooser} chose. All calls to one instance share one object. Safe
 * for use by many threads.
 */
public final class Chosen {
  /** Made once, so that choosing allocates nothing. */
  final Optional<Chosen> present = Optional.of(this);

  private final ServiceChooser chooser;
  private final ServiceEntry entry;
  private final InstanceLoad load;
  private final HostProbe host;

  Chosen(ServiceChooser chooser, ServiceEntry entry, InstanceLoad load) {
    this.chooser = chooser;
    this.entry = entry;
    this.load = load;
    this.host = new HostProbe(entry, () -> chooser.probeTimeout(entry));
  }

  /** The instance. */
  public ServiceEntry entry() {
    return entry;
  }

  /**
   * Reports the start of a call; the attempt must be ended. Ejection and the least-loaded strategy
   * know only the calls that are reported.
   */
  public CallAttempt begin() {
    return chooser.begin(this);
  }

  ServiceChooser chooser() {
    return chooser;
  }

  InstanceLoad load() {
    return load;
  }

  HostProbe host() {
    return host;
  }
}
