package io.paceline.differential;

import feign.Request;
import feign.RequestInterceptor;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import java.net.URI;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Spring Cloud OpenFeign on Apache HttpClient. */
public final class FeignHost implements Host {
  interface Orders {
    @GetMapping
    String get(URI url);

    @PostMapping
    String post(URI url);

    @PostMapping
    String post(URI url, @RequestBody String body);
  }

  static final class Beans {
    @Bean
    CloseableHttpClient transport(Deployment deployment) {
      return Transports.apache(deployment);
    }

    @Bean
    Request.Options timeouts(Deployment deployment) {
      return new Request.Options(
          deployment.settings().connectTimeout(), deployment.settings().timeout(), true);
    }

    @Bean
    RequestInterceptor filter(Deployment deployment) {
      return deployment.settings().filter()
          ? request -> request.header(Order.FILTER_HEADER, "yes")
          : request -> {};
    }
  }

  @Override
  public Client open(Side side, Deployment deployment) {
    Orders client =
        new FeignClientBuilder(SpringApplications.start(side, deployment, Beans.class))
            .forType(Orders.class, Deployment.SERVICE)
            .build();
    return order -> {
      URI url = URI.create(deployment.url() + order.path());
      if (order.isGet()) {
        return client.get(url);
      }
      return order.body().isEmpty() ? client.post(url) : client.post(url, order.body());
    };
  }

  @Override
  public boolean retriesElsewhere() {
    return true;
  }
}
