package io.paceline.quarkus;

import io.paceline.catalog.Experimental;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.config.ConfigWithType;
import io.smallrye.stork.api.config.ServiceConfig;
import io.smallrye.stork.spi.StorkInfrastructure;
import io.smallrye.stork.spi.internal.ServiceDiscoveryLoader;

/** Provides the {@code paceline} service discovery type. Stork loads this class. */
@Experimental
public final class PacelineDiscoveryLoader implements ServiceDiscoveryLoader {
  /** Called by the service loader. */
  public PacelineDiscoveryLoader() {}

  @Override
  public String type() {
    return "paceline";
  }

  @Override
  public ServiceDiscovery createServiceDiscovery(
      ConfigWithType config, String name, ServiceConfig service, StorkInfrastructure unused) {
    return new StorkDiscovery(
        QuarkusNode.current().choosers(), config.parameters().getOrDefault("application", name));
  }
}
