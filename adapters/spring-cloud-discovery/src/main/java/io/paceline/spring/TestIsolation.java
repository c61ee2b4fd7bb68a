package io.paceline.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/**
 * Keeps a {@code SpringBootTest} out of the clusters that the application's configuration names,
 * and out of the one on the developer's host. Addresses count only if the test itself sets them.
 */
final class TestIsolation {
  private static final String MARKER =
      "org.springframework.boot.test.context.SpringBootTestContextBootstrapper";

  /** Those of the test's annotations, of DynamicPropertySource and of TestPropertyValues. */
  private static final Set<String> TEST_SOURCES =
      Set.of("Inlined Test Properties", "Dynamic Test Properties", "test");

  private static final ConfigurationPropertyName SEEDS = name("seeds");

  /** The data directory has the addresses of earlier peers. */
  private static final List<ConfigurationPropertyName> ADDRESSES =
      Stream.of("seeds", "bind", "advertise", "wan", "data-directory")
          .map(TestIsolation::name)
          .toList();

  private final Binder binder;

  TestIsolation(Environment environment) {
    List<ConfigurationPropertySource> sources = new ArrayList<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      sources.add(isOfTest(source) ? source : source.filter(name -> !isAddress(name)));
    }
    sources.add(new MapConfigurationPropertySource(Map.of("paceline.bind", "127.0.0.1:0")));
    binder = new Binder(sources, new PropertySourcesPlaceholdersResolver(environment));
  }

  static boolean appliesTo(Environment environment) {
    return environment.containsProperty(MARKER);
  }

  /** The application's properties with the test's addresses; by default a free loopback port. */
  PacelineProperties properties() {
    return binder.bindOrCreate("paceline", PacelineProperties.class);
  }

  /** Whether the test sets the seeds, even to none. */
  boolean choosesItsCluster() {
    return binder.bind(SEEDS.toString(), String[].class).isBound();
  }

  private static boolean isOfTest(ConfigurationPropertySource source) {
    return source.getUnderlyingSource() instanceof PropertySource<?> origin
        && TEST_SOURCES.contains(origin.getName());
  }

  private static boolean isAddress(ConfigurationPropertyName name) {
    return ADDRESSES.stream().anyMatch(one -> one.equals(name) || one.isAncestorOf(name));
  }

  private static ConfigurationPropertyName name(String property) {
    return ConfigurationPropertyName.of("paceline." + property);
  }
}
