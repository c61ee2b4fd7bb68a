package io.paceline.spring;

import io.paceline.catalog.balancer.Attempt.Delivery;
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

/**
 * Adds outcome reporting and retries to {@code RestClient} and {@code RestTemplate} calls.
 * Thread-safe.
 */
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
          return send(instance);
        }
        // Don't retry requests with a body. A later interceptor may replace the body, and Spring 6
        // wouldn't run that interceptor again.
        Delivery delivery =
            body.length == 0 ? Delivery.ofMethod(request.getMethod().name()) : Delivery.MAYBE_SENT;
        return chosen.send(
            delivery,
            (target, attempt) -> {
              ClientHttpResponse response = send(target);
              attempt.end(response.getStatusCode().value());
              return response;
            });
      }

      // Delegates to Spring, which rewrites the URL for the instance and runs the transformers.
      private ClientHttpResponse send(ServiceInstance instance) throws IOException {
        try {
          return RestAttempts.super.createRequest(request, body, next).apply(instance);
        } catch (IOException | RuntimeException e) {
          throw e;
        } catch (Exception e) {
          throw new UndeclaredThrowableException(e);
        }
      }
    };
  }
}
