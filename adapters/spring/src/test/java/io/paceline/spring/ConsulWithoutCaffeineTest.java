package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Interop;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.util.ClassUtils;

/**
 * The adapter does not bring Caffeine (decision 19), but the other tests have it for the sake of
 * DNS.
 */
@Interop // each case loads all of Spring again
class ConsulWithoutCaffeineTest {
  @ImportAutoConfiguration({
    PacelineAutoConfiguration.class,
    PacelineDiscoveryAutoConfiguration.class,
    PacelineRegistrationAutoConfiguration.class
  })
  public static class App {
    public static void run(String setting, String instanceId) {
      assertThat(ClassUtils.isPresent("com.github.benmanes.caffeine.cache.Cache", null)).isFalse();
      try (var context =
          new SpringApplicationBuilder(App.class)
              .web(WebApplicationType.NONE)
              .registerShutdownHook(false)
              .properties("spring.application.name=orders", "paceline.node=a", setting)
              .run()) {
        assertThat(context.getBean(DiscoveryClient.class).getInstances("stock")).isEmpty();
        assertThat(context.getBean(Registration.class).getInstanceId()).isEqualTo(instanceId);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "paceline.consul=127.0.0.1:1, paceline-a/orders",
    "paceline.agent=http://127.0.0.1:1, orders@a"
  })
  void an_application_starts_without_caffeine_while_its_servers_are_down(
      String setting, String instanceId) throws Exception {
    List<URL> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (!entry.contains("caffeine-")) {
        jars.add(Path.of(entry).toUri().toURL());
      }
    }
    ClassLoader original = Thread.currentThread().getContextClassLoader();
    try (var loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      loader
          .loadClass(App.class.getName())
          .getMethod("run", String.class, String.class)
          .invoke(null, setting, instanceId);
    } finally {
      Thread.currentThread().setContextClassLoader(original);
    }
  }
}
