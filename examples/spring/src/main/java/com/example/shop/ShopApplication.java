// region file
package com.example.shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootApplication
@RestController
public class ShopApplication {
  private final RestClient client;

  ShopApplication(@LoadBalanced RestClient.Builder builder) {
    this.client = builder.build();
  }

  @Bean
  @LoadBalanced // the host in a URL is the name of a service
  static RestClient.Builder loadBalanced() {
    return RestClient.builder();
  }

  @GetMapping("/ask")
  String ask() {
    return "orders says: " + client.get().uri("http://orders/hello").retrieve().body(String.class);
  }

  public static void main(String[] args) {
    SpringApplication.run(ShopApplication.class, args);
  }
}
// endregion
