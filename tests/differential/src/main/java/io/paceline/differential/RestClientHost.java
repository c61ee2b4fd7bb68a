package io.paceline.differential;

import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import java.io.IOException;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.web.client.RestClient;

/** Spring's {@link RestClient} on the JDK HTTP client. */
public final class RestClientHost implements Host {
  static final class Beans {
    @Bean
    @LoadBalanced
    RestClient.Builder balanced(Deployment deployment) {
      return RestClient.builder().requestFactory(Transports.jdkForSpring(deployment));
    }
  }

  @Override
  public Client open(Side side, Deployment deployment) {
    var builder =
        SpringApplications.start(side, deployment, Beans.class)
            .getBean("balanced", RestClient.Builder.class);
    if (deployment.settings().filter()) {
      builder.requestInterceptor(RestClientHost::filter);
    }
    RestClient client = builder.build();
    return order -> {
      var request =
          client.method(HttpMethod.valueOf(order.method())).uri(deployment.url() + order.path());
      return (order.body().isEmpty() ? request : request.body(order.body()))
          .retrieve()
          .body(String.class);
    };
  }

  @Override
  public boolean retriesElsewhere() {
    return true;
  }

  static ClientHttpResponse filter(
      HttpRequest request, byte[] body, ClientHttpRequestExecution next) throws IOException {
    request.getHeaders().set(Order.FILTER_HEADER, "yes");
    return next.execute(new HttpRequestWrapper(request), body.clone());
  }
}
