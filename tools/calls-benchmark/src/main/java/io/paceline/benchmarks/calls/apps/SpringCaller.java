package io.paceline.benchmarks.calls.apps;

import static io.paceline.benchmarks.calls.apps.CallLoad.TIMEOUT;
import static java.util.Objects.requireNonNull;

import io.paceline.spring.ServiceHttpClients;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * A Spring application that calls the {@code orders} service with a load-balanced {@link
 * RestClient}. The Spring Boot starter on the class path determines which registry it uses.
 * Requests are POSTs so that the JDK client doesn't retry them automatically, and each carries a
 * unique ID in its body.
 */
@EnableAutoConfiguration
public final class SpringCaller {
  private static final PortObserver PORTS = new PortObserver();

  /** Uses the same HTTP client with every registry, instead of letting each starter pick one. */
  @Bean
  @LoadBalanced
  RestClient.Builder balanced(Environment settings) {
    return RestClient.builder().requestFactory(factory(transport(settings), TIMEOUT));
  }

  /** A plain client for requests to the registry itself, which must not be load-balanced. */
  @Bean
  @Primary
  RestClient.Builder plain() {
    return RestClient.builder();
  }

  /** The client for Spring's health-check supplier, which checks instances sequentially. */
  @Bean
  RestClient healthChecks(Environment settings) {
    Duration timeout = settings.getProperty("caller.check-timeout", Duration.class, TIMEOUT);
    return RestClient.builder()
        .requestFactory(factory(httpClient(timeout).build(), timeout))
        .build();
  }

  private static JdkClientHttpRequestFactory factory(HttpClient client, Duration read) {
    // Pass an executor, because Spring otherwise starts a new thread to write each request body.
    var factory = new JdkClientHttpRequestFactory(client, Executors.newCachedThreadPool());
    factory.setReadTimeout(read);
    return factory;
  }

  static HttpClient.Builder httpClient(Duration connectTimeout) {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(connectTimeout);
  }

  private static HttpClient transport(Environment settings) {
    return httpClient(settings.getProperty("caller.connect-timeout", Duration.class, TIMEOUT))
        .proxy(PORTS)
        .build();
  }

  private static RestClient restClient(ApplicationContext context) {
    Environment settings = context.getEnvironment();
    if (!settings.getProperty("caller.wrap-transport", Boolean.class, false)) {
      return context.getBean("balanced", RestClient.Builder.class).build();
    }
    HttpClient wrapped = context.getBean(ServiceHttpClients.class).wrap(transport(settings));
    return RestClient.builder().requestFactory(factory(wrapped, TIMEOUT)).build();
  }

  static CallLoad.Client client(ApplicationContext context) {
    RestClient rest = restClient(context);
    String url = "http://orders" + context.getEnvironment().getProperty("caller.path", "/");
    AtomicLong ids = new AtomicLong();
    return ports -> {
      String id = Long.toString(ids.incrementAndGet());
      PORTS.add(id, ports);
      try {
        String responder = rest.post().uri(url + "?" + id).body(id).retrieve().body(String.class);
        // Also record the port from the response body, because a proxy hides which instance handled
        // the request.
        ports.accept(Integer.parseInt(requireNonNull(responder)));
      } finally {
        PORTS.remove(id);
      }
    };
  }

  /**
   * Runs the caller. The arguments are Spring properties, and {@link CallLoad} describes the
   * output. The process keeps running after its last call, so that its idle traffic can be
   * measured.
   */
  public static void main(String[] args) throws Exception {
    CallLoad.runProcess(Map.of("Spring", client(SpringApplication.run(SpringCaller.class, args))));
    Thread.currentThread().join();
  }
}
