package com.example.checkout;

import io.paceline.spring.ServiceHttpClients;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.DeferringLoadBalancerInterceptor;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.ImportHttpServices;

/** An application whose interface clients also retry a POST if it could not connect. */
@SpringBootApplication
@ImportHttpServices(group = "stock", types = CheckoutApplication.Stock.class)
class CheckoutApplication {
  interface Stock {
    @PostExchange("/reservations")
    String reserve(@RequestBody String item);
  }

  // region interfaces
  @Bean
  RestClientHttpServiceGroupConfigurer serviceTransport(
      Optional<ServiceHttpClients> clients, DeferringLoadBalancerInterceptor balancer) {
    HttpClient http = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
    var transport = new JdkClientHttpRequestFactory(clients.map(c -> c.wrap(http)).orElse(http));
    transport.setReadTimeout(Duration.ofSeconds(10));
    return groups -> {
      groups.forEachClient((_, client) -> client.requestFactory(transport));
      if (clients.isEmpty()) { // paceline.enabled=false
        groups.filterByName("stock").forEachClient((_, c) -> c.requestInterceptor(balancer));
      }
    };
  }
  // endregion
}
