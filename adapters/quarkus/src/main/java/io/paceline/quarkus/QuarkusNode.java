package io.paceline.quarkus;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.adapter.ServiceChoosers;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.SettingValues;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.settings.Variables;
import io.paceline.internal.wiring.PacelineInternals;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bean that owns the application's {@link Paceline} and keeps the application registered while
 * its HTTP server is listening. Quarkus only runs three hard-coded Stork registrars, so this can't
 * be implemented as one. Thread-safe.
 */
@Singleton
final class QuarkusNode {
  private static final Logger LOG = LoggerFactory.getLogger(QuarkusNode.class);

  private final Config config;
  private final Duration drainDelay;
  private final ServiceInstance application;
  private final Paceline paceline;
  private final ServiceChoosers choosers;

  QuarkusNode(Config config) throws IOException {
    this.config = config;
    this.drainDelay =
        config
            .getOptionalValue("paceline.drain-delay", Duration.class)
            .orElse(Duration.ofMillis(500));
    this.application = describeApplication();
    // Skip the shutdown hook, because in-flight requests may still call other services. Quarkus
    // destroys this bean after the last request completes.
    this.paceline = PacelineInternals.builder(settings()).shutdownHook(false).start();
    this.choosers =
        new ServiceChoosers(name -> ServiceChooser.builder(paceline.catalog(), name).build());
  }

  /** Looks up the bean for classes that are created by a service loader rather than by CDI. */
  static QuarkusNode current() {
    return CDI.current().select(QuarkusNode.class).get();
  }

  ServiceChoosers choosers() {
    return choosers;
  }

  @Produces
  @Singleton
  Paceline paceline() {
    return paceline;
  }

  /** Creates the bean eagerly, so that an invalid property fails at startup. */
  void onStartup(@Observes StartupEvent event) {}

  void onHttpStart(@ObservesAsync HttpServerStart event) {
    if (servesPlainHttp()) {
      register("quarkus.http.port", Map.of());
    }
  }

  void onHttpsStart(@ObservesAsync HttpsServerStart event) {
    if (!servesPlainHttp()) {
      register("quarkus.http.ssl-port", Map.of(StorkInstance.SECURE, "true"));
    }
  }

  /**
   * Drains the application while the server still accepts requests, because a caller may have just
   * chosen this instance.
   */
  void onShutdown(@Observes ShutdownDelayInitiatedEvent event) {
    try {
      if (!paceline.registry().drainAll().join().equals(Acknowledgements.NONE)) {
        Thread.sleep(drainDelay.toMillis());
      }
    } catch (CompletionException e) {
      LOG.warn("could not drain the application; stopping it anyway: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @PreDestroy
  void close() {
    paceline.close();
  }

  /**
   * Registers the application. By this time, the port property holds the bound port, even if it was
   * set to 0.
   */
  private void register(String portProperty, Map<String, String> meta) {
    if (config.getOptionalValue("paceline.registration.enabled", Boolean.class).orElse(true)) {
      int port = config.getValue(portProperty, Integer.class);
      paceline.register(application.toBuilder().port(port).meta(meta).build());
    }
  }

  private boolean servesPlainHttp() {
    return !config.getOptionalValue("paceline.registration.secure", Boolean.class).orElse(false);
  }

  private ServiceInstance describeApplication() {
    String service =
        text("paceline.registration.service")
            .orElseGet(() -> config.getValue("quarkus.application.name", String.class));
    return ServiceInstance.builder(service)
        .port(0)
        .tags(texts("paceline.registration.tags"))
        .zone(text("paceline.zone").orElse(""))
        .build();
  }

  private SettingValues settings() {
    SettingValues values = new SettingValues(Setting::property);
    Stream.concat(Settings.ofLibrary().stream(), Settings.secrets().stream())
        .forEach(
            setting ->
                text(setting.property())
                    .ifPresent(text -> values.parse(setting, List.of(text), setting.property())));
    Variables.readConsul(System::getenv, values);
    return values;
  }

  private List<String> texts(String property) {
    return config.getOptionalValues(property, String.class).orElse(List.of());
  }

  private Optional<String> text(String property) {
    return config.getOptionalValue(property, String.class);
  }
}
