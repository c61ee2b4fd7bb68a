package io.paceline.spring;

import java.lang.reflect.Method;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/** Distinguishes Spring Cloud's default beans from application-defined ones. */
final class SpringDefaults {
  private SpringDefaults() {}

  /**
   * Returns whether the bean is one of Spring's defaults. Checks the declaring class rather than
   * the name, because applications copy bean names from Spring's documentation.
   */
  static boolean include(ConfigurableListableBeanFactory beans, String name) {
    // Calling getType() resolves the factory method as a side effect.
    if (!beans.containsBeanDefinition(name) || beans.getType(name) == null) {
      return false;
    }
    Method factory =
        beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
            ? definition.getResolvedFactoryMethod()
            : null;
    return factory != null
        && factory.getDeclaringClass().getName().startsWith("org.springframework.cloud.");
  }
}
