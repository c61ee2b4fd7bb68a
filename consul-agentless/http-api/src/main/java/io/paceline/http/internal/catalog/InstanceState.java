package io.paceline.http.internal.catalog;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceEntry;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The one word that describes an instance to an operator. If several apply, the first one here
 * wins. Whether DNS returns the instance also depends on its siblings, so no state says that.
 */
public enum InstanceState {
  /** The instance's member has failed, and the catalog no longer has the instance. */
  LOST,
  /** The instance's member announces it, but lookups come from Consul, which does not list it. */
  UNPUBLISHED,
  MAINTENANCE,
  CRITICAL,
  SUSPECT,
  DRAINING,
  WARNING,
  PASSING;

  private final String text = name().toLowerCase(Locale.ROOT);

  /** Returns the state of an instance that is in the catalog. */
  public static InstanceState of(ServiceEntry entry) {
    return allOf(entry).iterator().next();
  }

  /** Returns the states that apply to an instance, the most important one first. */
  public static Set<InstanceState> allOf(ServiceEntry entry) {
    Set<InstanceState> states = EnumSet.of(ofChecks(entry));
    if (entry.isSuspect()) {
      states.add(SUSPECT);
    }
    if (entry.instance().drainingUntil().isPresent()) {
      states.add(DRAINING);
    }
    return states;
  }

  /** Returns the state that follows from an instance's checks alone. */
  public static InstanceState ofChecks(ServiceEntry entry) {
    return switch (entry.instance().health()) {
      case PASSING -> PASSING;
      case WARNING -> WARNING;
      case CRITICAL ->
          entry.instance().checks().stream().anyMatch(CheckReport::isMaintenance)
              ? MAINTENANCE
              : CRITICAL;
    };
  }

  /** Returns the state that one check causes. */
  public static InstanceState of(CheckReport check) {
    return check.isMaintenance() ? MAINTENANCE : valueOf(check.status().name());
  }

  /** Returns whether the state needs attention. Maintenance and drains are intended. */
  public boolean isProblem() {
    return this != PASSING && this != MAINTENANCE && this != DRAINING;
  }

  /** Returns the state's name in the API. */
  public String text() {
    return text;
  }
}
