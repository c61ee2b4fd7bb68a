package io.paceline.examples;

import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

// region spring
/** {@code GET /ask/orders} calls an instance of that service by its name. */
@SpringBootApplication
@RestController
public class SpringExample {
  private final RestClient client;

  SpringExample(@LoadBalanced RestClient.Builder builder) {
    this.client = builder.build();
  }

  @Bean
  @LoadBalanced
  static RestClient.Builder loadBalanced() {
    return RestClient.builder();
  }

  @GetMapping("/hello")
  String hello(HttpServletRequest request) {
    return "hello from port " + request.getLocalPort();
  }

  @GetMapping("/ask/orders")
  @Nullable String ask() {
    return client.get().uri("http://orders/hello").retrieve().body(String.class);
  }

  public static void main(String[] args) {
    SpringApplication.run(SpringExample.class, args);
  }
}
// endregion
