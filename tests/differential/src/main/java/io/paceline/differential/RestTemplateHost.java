package io.paceline.differential;

import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Side;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;

/** Spring's {@link RestTemplate} on Apache HttpClient. */
@SuppressWarnings({"deprecation", "removal"}) // RestTemplate is still widely used
public final class RestTemplateHost implements Host {
  static final class Beans {
    @Bean
    @LoadBalanced
    RestTemplate balanced(Deployment deployment) {
      return new RestTemplate(
          new HttpComponentsClientHttpRequestFactory(Transports.apache(deployment)));
    }
  }

  @Override
  public Client open(Side side, Deployment deployment) {
    var client =
        SpringApplications.start(side, deployment, Beans.class).getBean(RestTemplate.class);
    if (deployment.settings().filter()) {
      client.getInterceptors().add(RestClientHost::filter);
    }
    return order ->
        client
            .exchange(
                deployment.url() + order.path(),
                HttpMethod.valueOf(order.method()),
                order.body().isEmpty() ? HttpEntity.EMPTY : new HttpEntity<>(order.body()),
                String.class)
            .getBody();
  }

  @Override
  public boolean retriesElsewhere() {
    return true;
  }
}
