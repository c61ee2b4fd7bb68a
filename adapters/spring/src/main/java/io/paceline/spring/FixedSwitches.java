package io.paceline.spring;

import static java.util.stream.Collectors.joining;

import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * The {@link Switches} as Spring's ahead-of-time processing saw them. It selects the beans at build
 * time, so a later change of a switch would silently have no effect. The build stores the switches
 * as the argument of this bean, and each start compares them with its own.
 */
final class FixedSwitches {
  private static final String BEAN = "pacelineFixedSwitches";

  private final List<String> off;

  FixedSwitches(String off) {
    this.off = List.of(off.split(","));
  }

  /** Stores the switches during ahead-of-time processing, and verifies them in its result. */
  static void storeOrVerify(ConfigurableListableBeanFactory beans, Environment environment) {
    if (beans.containsBeanDefinition(BEAN)) {
      beans.getBean(BEAN, FixedSwitches.class).verify(environment);
    } else if (isBuilding() && beans instanceof BeanDefinitionRegistry registry) {
      String off =
          Switches.OF_BEANS.stream()
              .filter(property -> !Switches.isOn(environment, property))
              .collect(joining(","));
      registry.registerBeanDefinition(
          BEAN,
          BeanDefinitionBuilder.rootBeanDefinition(FixedSwitches.class)
              .addConstructorArgValue(off)
              .getBeanDefinition());
    }
  }

  /** Returns whether this process is Spring's ahead-of-time processing, which starts no bean. */
  static boolean isBuilding() {
    return SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING);
  }

  private void verify(Environment environment) {
    if (Switches.MAIN.stream().anyMatch(off::contains)
        && Switches.disabledBy(environment).isPresent()) {
      return; // Paceline is off as requested, so no other switch matters
    }
    for (String property : Switches.OF_BEANS) {
      boolean wasOn = !off.contains(property);
      if (Switches.isOn(environment, property) != wasOn) {
        throw new StartupException(
            "cannot apply %s=%s, because Spring's ahead-of-time processing fixed it at %s"
                .formatted(property, !wasOn, wasOn),
            "Start the application with -Dspring.aot.enabled=false, or run process-aot again with"
                + " the new value.");
      }
    }
  }
}
