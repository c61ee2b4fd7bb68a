package io.paceline.spring;

import java.lang.reflect.Method;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/** Distinguishes Spring Cloud's default beans from application-defined ones. */
final class SpringDefaults {
  private SpringDefaults() {}

  /**
   * Returns whether the bean is one of Spring's defaults. This checks where the bean is defined,
   * because applications copy bean names from Spring's guide.
   */
  static boolean include(ConfigurableListableBeanFactory beans, String name) {
    // Asking for the type resolves the factory method.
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
