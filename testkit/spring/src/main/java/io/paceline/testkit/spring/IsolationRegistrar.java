package io.paceline.testkit.spring;

import io.paceline.spring.PacelineCustomizer;
import io.paceline.testkit.TestCluster;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Adds the customizer that prepares the application's node for test clusters. That customizer must
 * run last. Customizers without an order run in definition order, so this one is defined after all
 * configuration classes have been read.
 */
final class IsolationRegistrar implements BeanDefinitionRegistryPostProcessor {
  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    PacelineCustomizer isolation = TestCluster::isolate;
    registry.registerBeanDefinition(
        "pacelineTestIsolation", new RootBeanDefinition(PacelineCustomizer.class, () -> isolation));
  }
}
