package io.paceline.differential;

import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;

/** Spring's {@link WebClient} on Reactor Netty. */
public final class WebClientHost implements Host {
  static final class Beans {
    @Bean
    @LoadBalanced
    WebClient.Builder balanced(Deployment deployment) {
      return WebClient.builder()
          .clientConnector(new ReactorClientHttpConnector(Transports.reactor(deployment)));
    }
  }

  @Override
  public Client open(Side side, Deployment deployment) {
    var builder =
        SpringApplications.start(side, deployment, Beans.class)
            .getBean("balanced", WebClient.Builder.class);
    if (deployment.settings().filter()) {
      builder.filter((request, next) -> next.exchange(rebuild(request)));
    }
    WebClient client = builder.build();
    return order -> {
      var request =
          client.method(HttpMethod.valueOf(order.method())).uri(deployment.url() + order.path());
      if (!order.body().isEmpty()) {
        request.contentLength(order.body().length()).bodyValue(order.body());
      }
      return request.retrieve().bodyToMono(String.class).block();
    };
  }

  @Override
  public boolean retriesElsewhere() {
    return true;
  }

  /** Rebuilds the request from scratch, which discards its attributes and callbacks. */
  private static ClientRequest rebuild(ClientRequest old) {
    var request = ClientRequest.create(old.method(), old.url()).header(Order.FILTER_HEADER, "yes");
    return (old.headers().getContentLength() > 0 ? request.body(old.body()) : request).build();
  }
}
