package io.paceline.spring;

import io.paceline.catalog.balancer.Routing;
import org.springframework.cloud.client.loadbalancer.RequestData;

/**
 * A bean that assigns a hash key or a filter to individual load-balanced calls, for example based
 * on a header. It applies to {@code RestClient}, {@code RestTemplate}, {@code WebClient}, Feign and
 * Spring Cloud Gateway. The results of several beans are {@linkplain Routing#and combined}.
 */
@FunctionalInterface
public interface CallRouter {
  /**
   * Returns the routing for a call to the named service, or {@link Routing#DEFAULT}. This method
   * may run on an event loop, so it must not block.
   */
  Routing route(String service, RequestData request);
}
