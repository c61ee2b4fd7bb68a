package io.paceline.spring;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The properties that turn Paceline, or one of its parts, off. All are on by default. */
final class Switches {
  static final String AUTO_REGISTRATION = "spring.cloud.service-registry.auto-registration.enabled";

  /** Each of these turns all of Paceline off. */
  static final List<String> MAIN = List.of("paceline.enabled", "spring.cloud.discovery.enabled");

  private static final String HEALTH_INDICATOR = "management.health.paceline.enabled";

  /** The switches that decide which beans exist. */
  static final List<String> OF_BEANS =
      Stream.concat(
              MAIN.stream(),
              Stream.of(
                  "spring.cloud.discovery.blocking.enabled",
                  "spring.cloud.discovery.reactive.enabled",
                  HEALTH_INDICATOR))
          .toList();

  private Switches() {}

  /** Matches if Paceline runs. {@code ConditionalOnProperty} would take "off" or "0" for true. */
  static final class PacelineIsOn implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return disabledBy(context.getEnvironment()).isEmpty();
    }
  }

  /** Returns the property that turns Paceline off, if any. */
  static Optional<String> disabledBy(Environment environment) {
    return MAIN.stream().filter(property -> !isOn(environment, property)).findFirst();
  }

  static boolean isOn(Environment environment, String property) {
    boolean byDefault =
        !property.equals(HEALTH_INDICATOR)
            || isOn(environment, "management.health.defaults.enabled");
    return Binder.get(environment).bind(property, Boolean.class).orElse(byDefault);
  }
}
