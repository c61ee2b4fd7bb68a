package io.paceline.examples;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.RegistrationConfig;

/** Registers directly with Consul's servers and runs until it receives a signal. */
public final class ConsulExample {
  private ConsulExample() {}

  public static void main(String[] args) throws Exception {
    ConsulServers servers = ConsulServers.of(ConsulConfig.of("10.0.0.1:8500", "10.0.0.2:8500"));

    AgentlessRegistration registration =
        AgentlessRegistration.start(servers, RegistrationConfig.of("web-1", "10.0.0.5"));
    Runtime.getRuntime().addShutdownHook(new Thread(registration::onInterrupt)); // for SIGTERM
    registration.register(ServiceInstance.builder("web").port(8080).tags("v2").build());

    ServiceCatalog catalog = servers.startCatalog(ConsulCatalogConfig.DEFAULT);
    catalog.load("db").thenRun(() -> System.out.println(catalog.lookup("db")));
    Thread.currentThread().join();
  }
}
