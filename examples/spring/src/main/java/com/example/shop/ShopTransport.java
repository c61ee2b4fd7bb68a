package com.example.shop;

import io.paceline.spring.ServiceHttpClients;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import org.springframework.cloud.client.loadbalancer.DeferringLoadBalancerInterceptor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** A client that also retries a POST if it could not connect. */
@Configuration
class ShopTransport {
  // region transport
  @Bean
  RestClient services(
      Optional<ServiceHttpClients> clients, DeferringLoadBalancerInterceptor balancer) {
    HttpClient http = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
    var transport = new JdkClientHttpRequestFactory(clients.map(c -> c.wrap(http)).orElse(http));
    transport.setReadTimeout(Duration.ofSeconds(10));
    RestClient.Builder client = RestClient.builder().requestFactory(transport);
    if (clients.isEmpty()) { // paceline.enabled=false
      client.requestInterceptor(balancer);
    }
    return client.build();
  }
  // endregion
}
