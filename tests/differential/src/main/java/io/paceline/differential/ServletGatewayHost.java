package io.paceline.differential;

import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import org.springframework.cloud.gateway.server.mvc.filter.FilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.RetryFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

/** Spring Cloud Gateway on servlets, with the JDK HTTP client. */
public final class ServletGatewayHost implements Host {
  static final class Beans {
    @Bean
    ClientHttpRequestFactory transport(Deployment deployment) {
      return Transports.jdkForSpring(deployment);
    }

    @Bean
    RouterFunction<ServerResponse> orders(Deployment deployment) {
      var route =
          GatewayRouterFunctions.route(Deployment.SERVICE)
              .route(request -> !request.path().equals("/error"), HandlerFunctions.http());
      if (deployment.settings().retries()) {
        var retry = RetryFilterFunctions.retry(2);
        route.filter(
            (request, next) ->
                request.method().equals(HttpMethod.GET)
                    ? retry.filter(request, next)
                    : next.handle(request));
      }
      route.filter(LoadBalancerFilterFunctions.lb(Deployment.SERVICE));
      if (deployment.settings().filter()) {
        route.filter(FilterFunctions.setRequestHeader(Order.FILTER_HEADER, "yes"));
      }
      return route.build();
    }
  }

  @Override
  public Client open(Side side, Deployment deployment) {
    var gateway =
        SpringApplications.start(
            side,
            deployment,
            Beans.class,
            "spring.main.web-application-type=servlet",
            "spring.cloud.gateway.server.webmvc.enabled=true",
            "spring.autoconfigure.exclude=",
            "server.tomcat.accept-count=1000");
    return SpringApplications.userOf(gateway, deployment);
  }
}
