package app;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * A gateway application with one route to a fixed URL. It sends requests through that route with
 * WebClient.
 */
@EnableAutoConfiguration
@EnableCaching
public class Gateway {
  public static void main(String[] args) throws Exception {
    Observer observer = new Observer();
    // Spring Cloud 2025.0 renamed the gateway's properties.
    boolean isRenamed = SpringBootVersion.getVersion().compareTo("3.5") > 0;
    String route = "spring.cloud.gateway." + (isRenamed ? "server.webflux." : "") + "routes[0].";
    System.setProperty(route + "id", "observer");
    System.setProperty(route + "uri", observer.url());
    System.setProperty(route + "predicates[0]", "Path=/**");
    try {
      var context = SpringApplication.run(Gateway.class, args);
      WebClient web =
          WebClient.create(
              "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
      observer.observe(
          "WebClient",
          (status, order) ->
              web.post().uri("/" + status).bodyValue(order).retrieve().toBodilessEntity().block());
      observer.finish(context);
    } finally {
      // Exit explicitly, because the observer's thread would keep the JVM alive.
      System.exit(1);
    }
  }
}
