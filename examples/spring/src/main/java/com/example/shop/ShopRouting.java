package com.example.shop;

import io.paceline.catalog.balancer.Routing;
import io.paceline.spring.CallRouter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Sends all calls of one user to the same instance. */
@Configuration
class ShopRouting {
  // region router
  @Bean
  CallRouter byUser() {
    return (service, request) -> {
      String user = request.getHeaders().getFirst("X-User");
      return user == null ? Routing.DEFAULT : Routing.key(user);
    };
  }
  // endregion
}
