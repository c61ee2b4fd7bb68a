package io.paceline.catalog.balancer;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.paceline.catalog.ServiceEntry;
import java.time.Duration;
import java.util.Locale;

/**
 * Counts chooser events in a Micrometer registry. Add it to each chooser with {@link
 * ServiceChooser.Builder#listener}. This is the only class in the module that requires the optional
 * Micrometer dependency. Thread-safe.
 *
 * <p>The counters are {@code paceline.chooser.ejections}, {@code paceline.chooser.retries} and
 * {@code paceline.chooser.retries.rejected}. Each has a {@code service} tag and is registered on
 * first use. The ejection counter also has a {@code cause} tag containing the lowercase {@link
 * CallOutcome}.
 */
// Micrometer is optional, so this module doesn't require it transitively.
@SuppressWarnings("exports")
public final class ChooserMeters implements ChooserListener {
  private final MeterRegistry registry;

  /** Creates a listener that registers its counters in the given registry. */
  public ChooserMeters(MeterRegistry registry) {
    this.registry = requireNonNull(registry, "registry");
  }

  @Override
  public void onEjection(ServiceEntry instance, CallOutcome cause, Duration duration) {
    counter("ejections", "Instances that this caller ejected, because calls failed.", instance)
        .tag("cause", cause.name().toLowerCase(Locale.ROOT))
        .register(registry)
        .increment();
  }

  @Override
  public void onRetry(ServiceEntry failed, ServiceEntry next) {
    counter("retries", "Attempts that could not connect, and went to another instance.", failed)
        .register(registry)
        .increment();
  }

  @Override
  public void onRetryBudgetExhausted(ServiceEntry failed) {
    counter("retries.rejected", "Calls that failed because the retry budget was used up.", failed)
        .register(registry)
        .increment();
  }

  private static Counter.Builder counter(String name, String description, ServiceEntry entry) {
    return Counter.builder("paceline.chooser." + name)
        .description(description)
        .tag("service", entry.instance().service());
  }
}
