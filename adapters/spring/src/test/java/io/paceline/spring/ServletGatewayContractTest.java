package io.paceline.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.balancer.Routing;
import io.paceline.testing.fakes.ScriptedHttpServer;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.gateway.server.mvc.filter.FilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.mock.web.DelegatingServletInputStream;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.servlet.function.HandlerFilterFunction;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.util.UriComponentsBuilder;

/**
 * Runs the adapter contract against requests that the servlet variant of Spring Cloud Gateway
 * forwards.
 */
class ServletGatewayContractTest extends ForwardingContract {
  private static final HttpClient JDK =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls()).build();

  // The route for each call, keyed by call ID.
  private static final Map<String, HandlerFilterFunction<ServerResponse, ServerResponse>> targets =
      new ConcurrentHashMap<>();

  private static volatile Duration timeout = TIMEOUT;
  private static volatile HttpClient client = JDK;
  private static ConfigurableApplicationContext gateway;

  @Configuration(proxyBeanMethods = false)
  static class ServletGateway {
    @Bean
    RouterFunction<ServerResponse> routeOfTheTests() {
      return GatewayRouterFunctions.route("all")
          .route(request -> !request.path().equals("/error"), HandlerFunctions.http())
          .filter(ServletGatewayContractTest::forward)
          .build();
    }

    @Bean
    ClientHttpRequestFactory transportOfTheTests() {
      return (url, method) -> {
        if (url.getPath().equals("/cancelled")) {
          throw new CancellationException();
        }
        JdkClientHttpRequestFactory transport = new JdkClientHttpRequestFactory(client);
        transport.setReadTimeout(timeout);
        return transport.createRequest(url, method);
      };
    }
  }

  private static ServerResponse forward(ServerRequest request, HandlerFunction<ServerResponse> next)
      throws Exception {
    String call = requireNonNull(request.headers().firstHeader(ROUTE_HEADER));
    try {
      return requireNonNull(targets.remove(call)).filter(request, next);
    } catch (RuntimeException e) {
      failures.put(call, e);
      throw e;
    }
  }

  @BeforeAll
  static void start() {
    gateway =
        application(ServletGateway.class)
            .run(
                "--spring.cloud.gateway.server.webmvc.enabled=true",
                "--spring.autoconfigure.exclude=",
                // Disable keep-alive, because the gateway would leave the connection open after a
                // truncated body.
                "--server.tomcat.max-keep-alive-requests=1",
                "--server.address=127.0.0.1",
                "--server.port=0");
  }

  @Override
  int port() {
    return gateway.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  @Override
  ConfigurableApplicationContext context() {
    return gateway;
  }

  @Override
  protected Future<String> send(Request request) {
    return send(
        request,
        request.scheme().equals("https")
            ? LoadBalancerFilterFunctions.lb(request.host(), (instance, url) -> withHttps(instance))
            : LoadBalancerFilterFunctions.lb(request.host()));
  }

  private static URI withHttps(ServiceInstance instance) {
    return UriComponentsBuilder.fromUri(instance.getUri()).scheme("https").build().toUri();
  }

  private Future<String> send(
      Request request, HandlerFilterFunction<ServerResponse, ServerResponse> target) {
    String call = UUID.randomUUID().toString();
    targets.put(call, target);
    timeout = request.timeout();
    client =
        connectTimeout.equals(TIMEOUT)
            ? JDK
            : HttpClient.newBuilder().connectTimeout(connectTimeout).build();
    return send(request, call);
  }

  @Test
  @Disabled("a blocking servlet does not learn that its client has disconnected")
  @Override
  protected void cancelling_aborts_the_call_and_ejects_nothing() {}

  @Test
  @Override
  protected void a_host_with_a_dot_or_a_port_is_not_a_service() throws Exception {
    URI fixed = URI.create("http://127.0.0.1:" + far("b").port());
    nearHttp("a");
    assertThat(send(request(), FilterFunctions.uri(fixed)).get()).isEqualTo("b");
  }

  /**
   * Overridden because Tomcat rejects encoded slashes and Spring adds an equals sign to every query
   * parameter.
   */
  @Test
  @Override
  protected void a_request_arrives_with_its_path_and_query() throws Exception {
    ScriptedHttpServer a = nearHttp("a");
    send(new Request("http", service, "/a%20b?q=%26&r=", Routing.DEFAULT, TIMEOUT)).get();
    assertThat(a.received().get(0).line()).isEqualTo("GET /a%20b?q=%26&r=");
  }

  @Test
  void a_call_without_an_instance_fails_with_spring_s_exception() {
    assertThatThrownBy(this::call)
        .cause()
        .cause()
        .isInstanceOf(HttpServerErrorException.class)
        .hasMessage("503 Unable to find instance for " + service);
  }

  @Test
  void a_get_is_retried_although_its_empty_body_is_unread_as_on_jetty() throws Exception {
    nearRefusing("a");
    far("b");
    HandlerFilterFunction<ServerResponse, ServerResponse> asOnJetty =
        HandlerFilterFunction.ofRequestProcessor(
            it ->
                ServerRequest.create(
                    new UnreadRequest(it.servletRequest()), it.messageConverters()));

    assertThat(send(request(), asOnJetty.andThen(LoadBalancerFilterFunctions.lb(service))).get())
        .isEqualTo("b");
  }

  /**
   * A request with an empty body. As in Jetty, its input stream doesn't report that it is finished
   * until it has been read.
   */
  private static final class UnreadRequest extends HttpServletRequestWrapper {
    private final ServletInputStream body =
        new DelegatingServletInputStream(InputStream.nullInputStream());

    UnreadRequest(HttpServletRequest request) {
      super(request);
    }

    @Override
    public ServletInputStream getInputStream() {
      return body;
    }
  }

  /** In Spring 6.2.7, a race decides whether a timeout surfaces as a cancellation. */
  @Test
  void a_timeout_that_spring_reports_as_a_cancellation_ejects() throws Exception {
    nearHttp("a");
    far("b");
    Request request = new Request("http", service, "/cancelled", Routing.DEFAULT, TIMEOUT);
    assertThatThrownBy(send(request)::get).hasRootCauseInstanceOf(CancellationException.class);
    assertThat(ejected()).contains("a");
  }

  @Test
  void a_user_that_aborts_its_upload_ejects_nothing() throws Exception {
    nearHttp("a");
    far("b");
    assertThat(call()).isEqualTo("a");
    targets.put("aborted", LoadBalancerFilterFunctions.lb(service));
    try (Socket user = new Socket(InetAddress.getLoopbackAddress(), port())) {
      String head = "POST / HTTP/1.1\r\nHost: gateway\r\nContent-Length: 9\r\n" + ROUTE_HEADER;
      user.getOutputStream().write((head + ": aborted\r\n\r\npart").getBytes(US_ASCII));
      user.shutdownOutput();
      until(() -> failures.containsKey("aborted"));
    }
    assertThat(ejected()).isEmpty();
  }
}
