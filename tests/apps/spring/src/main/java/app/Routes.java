package app;

import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;

/**
 * A gateway written for Eureka. It calls itself through a fixed route and through the discovery
 * locator's upper-case path, and relies on its discovery starter for the load balancer.
 */
@EnableAutoConfiguration
@RestController
public class Routes {
  @GetMapping("/hello")
  String hello() {
    return "hello";
  }

  @Bean
  RouteLocator fixedRoutes(RouteLocatorBuilder routes) {
    return routes
        .routes()
        .route(route -> route.path("/fixed/**").filters(f -> f.stripPrefix(1)).uri("lb://ORDERS"))
        .build();
  }

  @Bean
  @LoadBalanced
  WebClient.Builder services() {
    return WebClient.builder();
  }

  public static void main(String[] args) {
    // Spring Cloud 2025.0 renamed the gateway's properties.
    System.setProperty("spring.cloud.gateway.discovery.locator.enabled", "true");
    System.setProperty("spring.cloud.gateway.server.webflux.discovery.locator.enabled", "true");
    try {
      var context = SpringApplication.run(Routes.class, args);
      // The locator's route appears with the next heartbeat event.
      Flux.interval(Duration.ofMillis(100))
          .onBackpressureDrop()
          .concatMap(tick -> context.getBean(RouteLocator.class).getRoutes())
          .filter(route -> route.getId().endsWith("_ORDERS"))
          .blockFirst(Duration.ofMinutes(1));
      WebClient web = context.getBean(WebClient.Builder.class).baseUrl("http://ORDERS").build();
      for (String path : new String[] {"/fixed/hello", "/ORDERS/hello"}) {
        System.out.println(
            "call " + path + " " + web.get().uri(path).retrieve().bodyToMono(String.class).block());
      }
      System.exit(0);
    } catch (RuntimeException e) {
      e.printStackTrace();
      System.exit(1);
    }
  }
}
