package io.paceline.spring;

import io.paceline.catalog.selection.CallOutcome;
import java.io.IOException;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.http.client.ClientHttpResponse;

/** Reports and retries the calls of {@code RestClient} and {@code RestTemplate}. Thread-safe. */
final class RestAttempts extends BlockingLoadBalancerClient {
  RestAttempts(ReactiveLoadBalancer.Factory<ServiceInstance> balancers) {
    super(balancers);
  }

  @Override
  public <T> T execute(String service, ServiceInstance chosen, LoadBalancerRequest<T> request)
      throws IOException {
    return HttpAttempts.run(
        chosen,
        new HttpAttempts.Exchange<T>() {
          @Override
          public T send(ServiceInstance instance) throws IOException {
            return RestAttempts.super.execute(service, instance, request);
          }

          @Override
          public CallOutcome outcome(T response) throws IOException {
            return response instanceof ClientHttpResponse http
                ? CallOutcome.ofHttpStatus(http.getStatusCode().value())
                : CallOutcome.SUCCESS;
          }
        });
  }
}
