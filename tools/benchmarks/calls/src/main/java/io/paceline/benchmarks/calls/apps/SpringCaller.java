package io.paceline.benchmarks.calls.apps;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntConsumer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * A Spring application that calls {@code orders} with a load-balanced {@link RestClient}. It finds
 * the instances in the registry whose starter is on the class path. The calls are POSTs, which no
 * HTTP client repeats on its own.
 */
@EnableAutoConfiguration
public final class SpringCaller {
  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("load.timeout", 1));

  private static final ThreadLocal<IntConsumer> PORTS = new ThreadLocal<>();

  /** The same HTTP client for every registry; otherwise its starter would choose one. */
  @Bean
  @LoadBalanced
  RestClient.Builder balanced() {
    var factory = new JdkClientHttpRequestFactory(httpClient());
    factory.setReadTimeout(TIMEOUT);
    return RestClient.builder()
        .requestFactory(
            (uri, method) -> {
              PORTS.get().accept(uri.getPort());
              return factory.createRequest(uri, method);
            });
  }

  /** For Eureka's own requests, which must not be load-balanced. */
  @Bean
  @Primary
  RestClient.Builder plain() {
    return RestClient.builder();
  }

  static HttpClient httpClient() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(TIMEOUT)
        .build();
  }

  static CallLoad.Client client(ApplicationContext context) {
    RestClient rest = context.getBean("balanced", RestClient.Builder.class).build();
    return ports -> {
      PORTS.set(ports);
      rest.post().uri("http://orders/").retrieve().body(String.class);
    };
  }

  /** The arguments are Spring's properties; {@link CallLoad} describes the output. */
  public static void main(String[] args) throws Exception {
    CallLoad.runProcess(Map.of("Spring", client(SpringApplication.run(SpringCaller.class, args))));
  }
}
