package io.paceline.differential;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.spring.PacelineLifecycle;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Side;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.cloud.client.discovery.simple.InstanceProperties;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryProperties;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts the same application with Spring Cloud LoadBalancer's round robin, or with Paceline. */
public final class SpringApplications {
  private SpringApplications() {}

  @EnableAutoConfiguration
  static final class Application {}

  /** Returns a builder for a non-web application that registers the given instances at startup. */
  public static SpringApplicationBuilder builder(Side side, List<ServiceInstance> instances) {
    SpringApplicationBuilder builder =
        new SpringApplicationBuilder(Application.class)
            .properties(
                "spring.main.banner-mode=off",
                "spring.main.web-application-type=none",
                "spring.cloud.gateway.server.webflux.enabled=false",
                "spring.cloud.gateway.server.webmvc.enabled=false",
                // Exclude this auto-configuration, which fails when the servlet gateway is
                // disabled.
                "spring.autoconfigure.exclude=org.springframework.cloud.gateway.server.mvc.filter.FilterAutoConfiguration",
                "spring.cloud.loadbalancer.retry.enabled=false",
                "spring.cloud.loadbalancer.eager-load.clients=" + Deployment.SERVICE,
                "server.address=127.0.0.1",
                "server.port=0",
                "server.shutdown=immediate",
                "paceline.bind=127.0.0.1:0",
                "paceline.enabled=" + (side == Side.PACELINE));
    return builder.listeners(
        event -> {
          if (event instanceof ApplicationStartedEvent started) {
            register(side, instances, started.getApplicationContext());
          }
        });
  }

  private static void register(
      Side side, List<ServiceInstance> instances, ConfigurableApplicationContext context) {
    if (side == Side.PACELINE) {
      instances.forEach(paceline(context)::register);
    } else {
      var listed =
          Map.of(Deployment.SERVICE, instances.stream().map(SpringApplications::describe).toList());
      context.getBean(SimpleDiscoveryProperties.class).setInstances(listed);
      context.getBean(SimpleReactiveDiscoveryProperties.class).setInstances(listed);
    }
  }

  private static InstanceProperties describe(ServiceInstance instance) {
    InstanceProperties properties = new InstanceProperties();
    properties.setServiceId(instance.service());
    properties.setInstanceId(instance.id());
    properties.setHost(instance.address().orElseThrow());
    properties.setPort(instance.port());
    properties.setSecure(instance.meta().containsKey("secure"));
    return properties;
  }

  /**
   * Starts an application with the deployment available as a bean. Closing the deployment also
   * closes the application.
   */
  static ConfigurableApplicationContext start(
      Side side, Deployment deployment, Class<?> beans, String... properties) {
    Map<String, String> meta = deployment.settings().tls() ? Map.of("secure", "true") : Map.of();
    ConfigurableApplicationContext context =
        builder(
                side,
                deployment.instances().stream()
                    .map(it -> it.toBuilder().meta(meta).build())
                    .toList())
            .sources(beans)
            .initializers(it -> it.getBeanFactory().registerSingleton("deployment", deployment))
            .properties(
                "spring.cloud.loadbalancer.retry.enabled=" + deployment.settings().retries(),
                "spring.cloud.loadbalancer.retry.retryable-status-codes=503")
            .properties(properties)
            .run();
    deployment.closeLater(context);
    if (side == Side.PACELINE) {
      deployment.onDrain(instance -> paceline(context).registry().deregister(instance.id()).join());
    }
    return context;
  }

  /** Returns a client that sends its requests to a gateway. */
  static Host.Client userOf(ConfigurableApplicationContext gateway, Deployment deployment) {
    HttpClient user = Transports.jdk(deployment);
    String url = "http://127.0.0.1:" + gateway.getEnvironment().getProperty("local.server.port");
    return order ->
        user.send(JdkHost.request(url + order.path(), order).build(), BodyHandlers.ofString())
            .body();
  }

  private static Paceline paceline(ConfigurableApplicationContext context) {
    return context.getBean(PacelineLifecycle.class).paceline();
  }
}
