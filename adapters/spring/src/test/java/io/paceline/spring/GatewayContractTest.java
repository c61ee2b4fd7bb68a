package io.paceline.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.resolver.DefaultAddressResolverGroup;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.gateway.config.HttpClientCustomizer;
import org.springframework.cloud.gateway.event.RefreshRoutesEvent;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import reactor.core.publisher.Flux;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** Runs the adapter contract against requests that Spring Cloud Gateway forwards. */
@EffectOf("paceline.discovery.verify-instance-address")
class GatewayContractTest extends ForwardingContract {
  // The routes, keyed by ID.
  private static final Map<String, Route> routes = new ConcurrentHashMap<>();

  private static ConfigurableApplicationContext gateway;
  private static DisposableServer server;

  @Configuration(proxyBeanMethods = false)
  static class Gateway {
    @Bean
    RouteLocator routesOfTheTests() {
      return () -> Flux.fromIterable(routes.values());
    }

    @Bean
    HttpClientCustomizer trustOfTheTests() {
      return SpringContract::trusting;
    }

    /**
     * Reactor takes {@code 127.0.0.1:0}, an instance without a port, for a host name. Unlike
     * Netty's resolver, the JDK's rejects that name without asking this machine's name server.
     */
    @Bean
    HttpClientCustomizer jdkResolver() {
      return client -> client.resolver(DefaultAddressResolverGroup.INSTANCE);
    }

    /** Records exceptions, because the response only shows a status code. */
    @Bean
    WebFilter recordFailures() {
      return (exchange, chain) ->
          chain.filter(exchange).doOnError(failure -> failures.put(routeOf(exchange), failure));
    }
  }

  @BeforeAll
  static void start() {
    gateway =
        application(Gateway.class)
            .run(
                "--spring.main.web-application-type=reactive",
                "--spring.cloud.gateway.server.webflux.enabled=true",
                // A refresh triggered by a catalog change could overwrite a newer one triggered by
                // the test.
                "--spring.cloud.gateway.server.webflux.route-refresh-listener.enabled=false",
                "--paceline.discovery.verify-instance-address=false",
                "--server.address=127.0.0.1",
                "--server.port=0");
    // Start Netty explicitly. The gateway runs on Netty, but Spring Boot would pick Tomcat, which
    // is on the classpath for other tests.
    server =
        HttpServer.create()
            .host("127.0.0.1")
            .handle(new ReactorHttpHandlerAdapter(gateway.getBean(HttpHandler.class)))
            .bindNow();
  }

  @AfterAll
  static void stop() {
    server.disposeNow();
    gateway.close();
  }

  @Override
  ConfigurableApplicationContext context() {
    return gateway;
  }

  @Override
  protected Future<String> send(Request request) {
    String scheme = request.scheme().equals("https") ? "lb:https://" : "lb://";
    return send(request, route(scheme + request.host(), request.timeout()));
  }

  @Override
  protected boolean provesUnsent() {
    return true;
  }

  @Override
  protected boolean verifiesServiceName() {
    return true;
  }

  @Override
  int port() {
    return server.port();
  }

  @Test
  void a_call_without_an_instance_gets_503_and_the_user_does_not_see_the_reason() {
    assertThatThrownBy(this::call)
        .hasMessageContaining("status 503")
        .hasMessageNotContaining("catalog");
  }

  @Test
  @Override
  protected void a_host_with_a_dot_or_a_port_is_not_a_service() throws Exception {
    String fixed = route("http://127.0.0.1:" + far("b").port(), TIMEOUT);
    nearHttp("a");
    assertThat(send(request(), fixed).get()).isEqualTo("b");
  }

  @Test
  void a_user_that_stalls_its_upload_ejects_nothing() throws Exception {
    nearHttp("a");
    far("b");
    assertThat(call()).isEqualTo("a");
    String route = route("lb://" + service, Duration.ofSeconds(1));
    try (Socket user = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      String head =
          "POST / HTTP/1.1\r\nHost: gateway\r\nContent-Length: 9\r\n" + ROUTE_HEADER + ": " + route;
      user.getOutputStream().write((head + "\r\n\r\npart").getBytes(US_ASCII));
      assertThat(user.getInputStream().readNBytes(12)).asString(US_ASCII).isEqualTo("HTTP/1.1 504");
    }
    assertThat(ejected()).isEmpty();
  }

  /** Adds a route to the target, waits for the gateway to load it, and returns the route ID. */
  private String route(String target, Duration timeout) {
    String id = target + "/" + timeout;
    Route route =
        Route.async()
            .id(id)
            .uri(target)
            .predicate(exchange -> id.equals(routeOf(exchange)))
            .metadata("connect-timeout", (int) connectTimeout.toMillis())
            .metadata("response-timeout", timeout.toMillis())
            .build();
    if (routes.putIfAbsent(id, route) == null) {
      gateway.publishEvent(new RefreshRoutesEvent(route));
      until(
          () -> gateway.getBean(RouteLocator.class).getRoutes().toStream().anyMatch(route::equals));
    }
    return id;
  }

  private static String routeOf(ServerWebExchange exchange) {
    return requireNonNull(exchange.getRequest().getHeaders().getFirst(ROUTE_HEADER));
  }
}
