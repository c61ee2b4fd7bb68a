package io.paceline.spring;

import io.paceline.catalog.balancer.Routing;
import org.springframework.cloud.client.loadbalancer.RequestData;

/**
 * A bean that gives single load-balanced calls a hash key or a filter, for example by one of their
 * headers. It applies to {@code RestClient}, {@code RestTemplate}, {@code WebClient}, Feign and
 * Spring Cloud Gateway. The results of several beans are {@linkplain Routing#and combined}.
 */
@FunctionalInterface
public interface CallRouter {
  /**
   * Returns the routing of a call to the named service, or {@link Routing#DEFAULT}. It may run on
   * an event loop, so it must not block.
   */
  Routing route(String service, RequestData request);
}
