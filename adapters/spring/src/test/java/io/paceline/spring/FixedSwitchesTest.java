package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.StandardEnvironment;

/** Tests the comparison of the switches. {@code AheadOfTimeTest} runs a real build. */
class FixedSwitchesTest {
  @ParameterizedTest
  @CsvSource({
    "'', paceline.enabled=false, paceline.enabled=false",
    "paceline.enabled=false, '', paceline.enabled=true",
    "'', spring.cloud.discovery.enabled=false, spring.cloud.discovery.enabled=false",
    "'', spring.cloud.discovery.blocking.enabled=false, blocking.enabled=false",
    "'', spring.cloud.discovery.reactive.enabled=false, reactive.enabled=false",
    "'', management.health.paceline.enabled=false, health.paceline.enabled=false",
    "management.health.defaults.enabled=false, '', health.paceline.enabled=true"
  })
  void a_switch_that_differs_from_the_build_fails_the_start(
      String atBuild, String atStart, String message) {
    assertThatThrownBy(() -> buildAndStart(atBuild, atStart))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "'', paceline.enabled=true",
    "paceline.enabled=false, paceline.enabled=off",
    "paceline.enabled=false, spring.cloud.discovery.enabled=false",
    "'', spring.cloud.service-registry.auto-registration.enabled=false"
  })
  void a_switch_that_has_its_effect_does_not(String atBuild, String atStart) {
    assertThatCode(() -> buildAndStart(atBuild, atStart)).doesNotThrowAnyException();
  }

  private static void buildAndStart(String atBuild, String atStart) {
    var beans = new DefaultListableBeanFactory();
    SpringProperties.setFlag(AbstractAotProcessor.AOT_PROCESSING);
    try {
      FixedSwitches.storeOrVerify(beans, environment(atBuild));
    } finally {
      SpringProperties.setProperty(AbstractAotProcessor.AOT_PROCESSING, null);
    }
    FixedSwitches.storeOrVerify(beans, environment(atStart));
  }

  private static StandardEnvironment environment(String property) {
    var environment = new StandardEnvironment();
    TestPropertyValues.of(property).applyTo(environment);
    return environment;
  }
}
