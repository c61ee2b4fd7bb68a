package io.paceline.differential;

import io.paceline.testing.differential.ClientSettings;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.gateway.config.HttpClientCustomizer;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.GatewayFilterSpec;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.annotation.Bean;

/** Spring Cloud Gateway on WebFlux. */
public final class GatewayHost implements Host {
  private static final String GATEWAY = "spring.cloud.gateway.server.webflux.";

  static final class Beans {
    /**
     * Forces Netty as the server. Spring Boot would otherwise pick Tomcat, which is on the
     * classpath for the servlet gateway.
     */
    @Bean
    NettyReactiveWebServerFactory server() {
      return new NettyReactiveWebServerFactory();
    }

    @Bean
    HttpClientCustomizer trust(Deployment deployment) {
      return client -> Transports.trusting(client, deployment);
    }

    @Bean
    RouteLocator orders(RouteLocatorBuilder builder, Deployment deployment) {
      return builder
          .routes()
          .route(
              route ->
                  route
                      .alwaysTrue()
                      .filters(it -> filters(it, deployment.settings()))
                      .uri("lb://" + Deployment.SERVICE))
          .build();
    }
  }

  private static GatewayFilterSpec filters(GatewayFilterSpec filters, ClientSettings settings) {
    if (settings.filter()) {
      filters.setRequestHeader(Order.FILTER_HEADER, "yes");
    }
    return settings.retries() ? filters.retry(1) : filters;
  }

  @Override
  public Client open(Side side, Deployment deployment) {
    ClientSettings settings = deployment.settings();
    var gateway =
        SpringApplications.start(
            side,
            deployment,
            Beans.class,
            "spring.main.web-application-type=reactive",
            GATEWAY + "enabled=true",
            GATEWAY + "filter.json-to-grpc.enabled=false", // this filter requires unshaded gRPC
            GATEWAY + "httpclient.pool.type=fixed",
            GATEWAY + "httpclient.pool.max-connections=" + settings.poolLimit(),
            GATEWAY + "httpclient.connect-timeout=" + settings.connectTimeout().toMillis(),
            GATEWAY + "httpclient.response-timeout=" + settings.timeout());
    return SpringApplications.userOf(gateway, deployment);
  }
}
