package io.paceline.catalog.selection;

import io.paceline.catalog.ServiceEntry;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * An instance that a {@link ServiceChooser} chose. All callers of one instance share one object.
 * With the least-loaded strategy, report the start and end of each call; other strategies do not
 * need this.
 *
 * <pre>{@code
 * long begun = chosen.begin();
 * boolean ok = false;
 * try {
 *   call(chosen.entry().address());
 *   ok = true;
 * } finally {
 *   chosen.end(begun, ok);
 * }
 * }</pre>
 */
public final class Chosen {
  /** Made once, so that choosing allocates nothing. */
  final Optional<Chosen> present = Optional.of(this);

  private final ServiceEntry entry;
  private final Load load;
  private final LongSupplier nanoTime;

  Chosen(ServiceEntry entry, Load load, LongSupplier nanoTime) {
    this.entry = entry;
    this.load = load;
    this.nanoTime = nanoTime;
  }

  /** The instance. */
  public ServiceEntry entry() {
    return entry;
  }

  /** Records the start of a call. Pass the result to {@link #end} exactly once. */
  public long begin() {
    load.begin();
    return nanoTime.getAsLong();
  }

  /**
   * Records the end of a call. After a failure the instance ranks behind those without one, for 10
   * s or until a call succeeds. The failure also counts as a latency of at least 1 s.
   */
  public void end(long begun, boolean succeeded) {
    long now = nanoTime.getAsLong();
    load.end(now, now - begun, succeeded);
  }

  double cost() {
    return load.cost(nanoTime.getAsLong());
  }

  Load load() {
    return load;
  }
}
