package io.paceline.catalog.registry;

import com.google.auto.value.AutoValue;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of {@link ServiceRegistry#acknowledged}. Reports how many receivers confirmed the
 * local changes and which did not.
 */
@AutoValue
public abstract class Acknowledgements {
  /** How long a registry waits for acknowledgements. */
  public static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** The result when there are no receivers or no changes to acknowledge. */
  public static final Acknowledgements NONE = of(0, List.of());

  private static final int NAMES_SHOWN = 5;

  Acknowledgements() {}

  /** Creates an outcome with the given values. */
  public static Acknowledgements of(int received, List<String> missing) {
    return new AutoValue_Acknowledgements(received, List.copyOf(missing));
  }

  /** Returns how many receivers have acknowledged. The Consul servers count as one receiver. */
  public abstract int received();

  /**
   * Returns the receivers that did not acknowledge in time. Each is a member name or a description
   * such as "Consul's servers". Their clients may not see the changes yet.
   */
  public abstract List<String> missing();

  /** Returns whether all receivers have acknowledged. */
  public final boolean isComplete() {
    return missing().isEmpty();
  }

  /** Combines this result with another. */
  public final Acknowledgements and(Acknowledgements other) {
    return of(
        received() + other.received(),
        Stream.concat(missing().stream(), other.missing().stream()).toList());
  }

  /** Returns a summary for logs, such as "acknowledged by 4 of 5, not by web-2". */
  @Override
  public final String toString() {
    int absent = missing().size();
    String names = String.join(", ", missing().subList(0, Math.min(absent, NAMES_SHOWN)));
    return "acknowledged by "
        + received()
        + " of "
        + (received() + absent)
        + (absent == 0 ? "" : ", not by " + names)
        + (absent > NAMES_SHOWN ? " and " + (absent - NAMES_SHOWN) + " more" : "");
  }
}
