package io.paceline.spring;

import io.paceline.catalog.balancer.engine.CallAttempt;
import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.HttpRequestLoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;

/** Reports and retries the calls of {@code RestClient} and {@code RestTemplate}. Thread-safe. */
final class RestAttempts extends LoadBalancerRequestFactory {
  RestAttempts(LoadBalancerClient balancer, List<LoadBalancerRequestTransformer> transformers) {
    super(balancer, transformers);
  }

  @Override
  public LoadBalancerRequest<ClientHttpResponse> createRequest(
      HttpRequest request, byte[] body, ClientHttpRequestExecution next) {
    return new HttpRequestLoadBalancerRequest<>() {
      @Override
      public HttpRequest getHttpRequest() {
        return request;
      }

      @Override
      public ClientHttpResponse apply(ServiceInstance instance) throws IOException {
        if (!(instance instanceof ChosenInstance chosen)) {
          return send(instance, next);
        }
        return HttpAttempts.run(chosen, (target, attempt) -> attempt(chosen, target, attempt));
      }

      private ClientHttpResponse attempt(
          ChosenInstance chosen, ServiceInstance instance, CallAttempt attempt) throws IOException {
        ClientHttpResponse response =
            send(instance, RestTransport.of(request, next, chosen, attempt));
        attempt.end(response.getStatusCode().value());
        return response;
      }

      /** Spring's own request puts the instance into the URL, and runs the transformers. */
      private ClientHttpResponse send(ServiceInstance instance, ClientHttpRequestExecution then)
          throws IOException {
        try {
          return RestAttempts.super.createRequest(request, body, then).apply(instance);
        } catch (IOException | RuntimeException e) {
          throw e;
        } catch (Exception e) {
          throw new UndeclaredThrowableException(e);
        }
      }
    };
  }
}
