package io.paceline.spring;

import static java.util.Objects.requireNonNull;

import feign.Request.Options;
import io.netty.channel.ChannelOption;
import io.paceline.testing.Extended;
import io.paceline.testing.fakes.AdapterContract;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * Runs the adapter contract against Spring's clients. The extended suite covers their less common
 * transports.
 */
class ClientsContractTest {
  private static final String UNINTERRUPTIBLE = "the transport does not react to an interrupt";

  private static final SSLSocketFactory JVM_SOCKETS =
      HttpsURLConnection.getDefaultSSLSocketFactory();
  private static final HttpClient JDK =
      HttpClient.newBuilder()
          .sslContext(AdapterContract.tls())
          .followRedirects(HttpClient.Redirect.NORMAL)
          .build();
  private static final reactor.netty.http.client.HttpClient REACTOR =
      SpringContract.trusting(reactor.netty.http.client.HttpClient.create())
          .followRedirect((request, response) -> response.status().code() == 303);

  private static ConfigurableApplicationContext caller;

  @Configuration(proxyBeanMethods = false)
  static class Builders {
    @Bean
    @LoadBalanced
    RestClient.Builder balancedRestClient() {
      return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder balancedWebClient() {
      return WebClient.builder();
    }
  }

  interface OrdersApi {
    @PostMapping
    String post(
        URI url,
        Options options,
        @RequestHeader Map<String, String> headers,
        @RequestBody String body);
  }

  @BeforeAll
  static void start() {
    HttpsURLConnection.setDefaultSSLSocketFactory(AdapterContract.tls().getSocketFactory());
    caller =
        SpringContract.application(Builders.class).run("--spring.main.web-application-type=none");
  }

  @AfterAll
  static void stop() {
    HttpsURLConnection.setDefaultSSLSocketFactory(JVM_SOCKETS);
    caller.close();
  }

  private abstract static class ClientContract extends SpringContract {
    @Override
    ConfigurableApplicationContext context() {
      return caller;
    }

    HttpClient jdk() {
      return connectTimeout.equals(TIMEOUT)
          ? JDK
          : HttpClient.newBuilder().connectTimeout(connectTimeout).build();
    }

    reactor.netty.http.client.HttpClient reactor(Request request) {
      return REACTOR
          .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
          .responseTimeout(request.timeout());
    }

    Future<String> post(Request request, ClientHttpRequestFactory transport) {
      URI url = URI.create(request.url());
      RestClient client =
          caller
              .getBean("balancedRestClient", RestClient.Builder.class)
              .clone()
              .requestFactory(transport)
              .build();
      return inBackground(
          () ->
              requireNonNull(
                  (isPost() ? client.post().uri(url).body(BODY) : client.get().uri(url))
                      .headers(it -> it.setAll(headers(request)))
                      .retrieve()
                      .body(String.class)));
    }

    Future<String> post(Request request, ClientHttpConnector transport) {
      return caller
          .getBean("balancedWebClient", WebClient.Builder.class)
          .clone()
          .clientConnector(transport)
          // Set the path in a filter to verify that filters after the load balancer still run.
          .filter(
              (routed, next) ->
                  next.exchange(
                      ClientRequest.from(routed).url(routed.url().resolve(request.path())).build()))
          .build()
          .method(isPost() ? HttpMethod.POST : HttpMethod.GET)
          .uri(URI.create(request.url()).resolve("/"))
          .headers(it -> it.setAll(headers(request)))
          .body(isPost() ? BodyInserters.fromValue(BODY) : BodyInserters.empty())
          .retrieve()
          .onStatus(
              status -> status.isError(),
              response -> response.bodyToMono(String.class).map(IllegalStateException::new))
          .bodyToMono(String.class)
          .toFuture();
    }
  }

  private abstract static class BlockingSocketContract extends ClientContract {
    @Test
    @Disabled(UNINTERRUPTIBLE)
    @Override
    protected void cancelling_aborts_the_call_and_ejects_nothing() {}
  }

  @Nested
  class RestClientOnJdk extends ClientContract {
    @Override
    protected Future<String> send(Request request) {
      JdkClientHttpRequestFactory transport = new JdkClientHttpRequestFactory(jdk());
      transport.setReadTimeout(request.timeout());
      return post(request, transport);
    }
  }

  @Nested
  class WebClientOnReactor extends ClientContract {
    @Override
    protected Future<String> send(Request request) {
      // As in Spring Boot, the connector creates its client lazily on the first call.
      return post(
          request,
          new ReactorClientHttpConnector(new ReactorResourceFactory(), _ -> reactor(request)));
    }
  }

  @Nested
  class FeignOnUrlConnection extends BlockingSocketContract {
    private final OrdersApi api =
        new FeignClientBuilder(caller).forType(OrdersApi.class, "orders").build();

    @Override
    protected boolean provesUnsent() {
      return true;
    }

    @Override
    protected Future<String> send(Request request) {
      Options options = new Options(connectTimeout, request.timeout(), true);
      return inBackground(
          () -> api.post(URI.create(request.url()), options, headers(request), BODY));
    }
  }

  @Nested
  @Extended
  class RestClientOnUrlConnection extends BlockingSocketContract {
    @Override
    protected Future<String> send(Request request) {
      SimpleClientHttpRequestFactory transport = new SimpleClientHttpRequestFactory();
      transport.setConnectTimeout(connectTimeout);
      transport.setReadTimeout(request.timeout());
      return post(request, transport);
    }
  }

  @Nested
  @Extended
  class RestClientOnApache extends BlockingSocketContract {
    private final CloseableHttpClient client =
        HttpClients.custom()
            .setConnectionManager(
                PoolingHttpClientConnectionManagerBuilder.create()
                    .setConnectionConfigResolver(
                        route ->
                            ConnectionConfig.custom()
                                .setConnectTimeout(connectTimeout.toMillis(), TimeUnit.MILLISECONDS)
                                .build())
                    .setTlsSocketStrategy(new DefaultClientTlsStrategy(tls()))
                    .build())
            .build();

    @Override
    protected Future<String> send(Request request) {
      var transport = new HttpComponentsClientHttpRequestFactory(client);
      transport.setReadTimeout(request.timeout());
      return post(request, transport);
    }

    @AfterEach
    void closeClient() throws IOException {
      client.close();
    }
  }

  @Nested
  @Extended
  class RestClientOnReactor extends ClientContract {
    @Override
    protected Future<String> send(Request request) {
      return post(request, new ReactorClientHttpRequestFactory(reactor(request)));
    }
  }

  @Nested
  @Extended
  class WebClientOnJdk extends ClientContract {
    @Override
    protected Future<String> send(Request request) {
      JdkClientHttpConnector transport = new JdkClientHttpConnector(jdk());
      transport.setReadTimeout(request.timeout());
      return post(request, transport);
    }
  }
}
