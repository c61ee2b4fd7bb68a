package io.paceline.spring;

import io.paceline.catalog.balancer.engine.CallAttempt.Delivery;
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
          return send(instance);
        }
        // Spring 6 runs the later interceptors only once, and one of them may replace the body.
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

      /** Delegates to Spring, which rewrites the URL for the instance and runs the transformers. */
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
