package io.paceline.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paceline.Paceline;
import io.paceline.catalog.NodeEntry;
import io.paceline.testing.Ports;
import io.paceline.testing.fakes.ScriptedHttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.RandomLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.cloud.openfeign.loadbalancer.LoadBalancerFeignRequestTransformer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * Tests calls to real servers through Spring Cloud LoadBalancer. Each test uses its own service.
 */
@Timeout(180)
@SuppressWarnings("removal") // for RestTemplate on Spring Boot 4
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LoadBalancerTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int PATIENCE_MILLIS = 60_000;

  /** The target port of each attempt, as recorded by the application's request transformers. */
  private static final List<Integer> attempts = new CopyOnWriteArrayList<>();

  private static final AtomicInteger serials = new AtomicInteger();
  private static volatile IntConsumer beforeSending = port -> {};
  private static ConfigurableApplicationContext caller;
  private static HttpServer echo;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @LoadBalancerClients({
    @org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient(
        name = "own-supplier",
        configuration = OwnSupplier.class),
    @org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient(
        name = "own-balancer",
        configuration = OwnBalancer.class)
  })
  static class Caller {
    @Bean
    MeterRegistry meters() {
      return new SimpleMeterRegistry();
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balancedRestClient() {
      return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    RestTemplate balancedRestTemplate() {
      return new RestTemplate();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder balancedWebClient() {
      return WebClient.builder();
    }

    @Bean
    LoadBalancerRequestTransformer restAttempts() {
      return LoadBalancerTest::record;
    }

    @Bean
    LoadBalancerClientRequestTransformer webClientAttempts() {
      return LoadBalancerTest::record;
    }

    @Bean
    LoadBalancerFeignRequestTransformer feignAttempts() {
      return LoadBalancerTest::record;
    }
  }

  /** The bean has the same name as Spring's default, as in the Spring guide. */
  static class OwnSupplier {
    @Bean
    ServiceInstanceListSupplier discoveryClientServiceInstanceListSupplier() {
      return ServiceInstanceListSuppliers.from(
          "own-supplier", new DefaultServiceInstance("x", "own-supplier", "localhost", 1, false));
    }
  }

  static class OwnBalancer {
    @Bean
    ReactorLoadBalancer<ServiceInstance> reactorServiceInstanceLoadBalancer(
        LoadBalancerClientFactory factory) {
      return new RandomLoadBalancer(
          factory.getLazyProvider("own-balancer", ServiceInstanceListSupplier.class),
          "own-balancer");
    }
  }

  interface EchoApi {
    @PostMapping("/")
    String post(@RequestBody String body);

    @PostMapping("/")
    String post();

    @DeleteMapping("/")
    String delete();
  }

  /**
   * Spring's HTTP clients with their common transports. All follow redirects, as they do by default
   * in Spring Boot.
   */
  enum SpringClient {
    REST_CLIENT,
    REST_CLIENT_ON_REACTOR,
    REST_TEMPLATE,
    WEB_CLIENT,
    WEB_CLIENT_ON_JDK,
    FEIGN;

    private static final HttpClient JDK =
        HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();

    String service(String purpose) {
      return purpose + ordinal();
    }

    /** Sends a POST request. The body is omitted if {@code body} is null. */
    @Nullable String post(String service, @Nullable String body) {
      return send(HttpMethod.POST, service, body);
    }

    @Nullable String send(HttpMethod method, String service, @Nullable String body) {
      String url = "http://" + service + "/";
      return switch (this) {
        case REST_CLIENT -> send(method, new JdkClientHttpRequestFactory(JDK), url, body);
        case REST_CLIENT_ON_REACTOR ->
            send(method, new ReactorClientHttpRequestFactory(reactor()), url, body);
        case REST_TEMPLATE ->
            caller
                .getBean(RestTemplate.class)
                .exchange(
                    url,
                    method,
                    body == null ? HttpEntity.EMPTY : new HttpEntity<>(body),
                    String.class)
                .getBody();
        case WEB_CLIENT -> send(method, new ReactorClientHttpConnector(reactor()), url, body);
        case WEB_CLIENT_ON_JDK -> send(method, new JdkClientHttpConnector(JDK), url, body);
        case FEIGN -> {
          EchoApi api = new FeignClientBuilder(caller).forType(EchoApi.class, service).build();
          if (method.equals(HttpMethod.DELETE)) {
            yield api.delete();
          }
          yield body == null ? api.post() : api.post(body);
        }
      };
    }

    private static @Nullable String send(
        HttpMethod method, ClientHttpRequestFactory transport, String url, @Nullable String body) {
      var request = restClient().clone().requestFactory(transport).build().method(method).uri(url);
      return (body == null ? request : request.body(body)).retrieve().body(String.class);
    }

    private static @Nullable String send(
        HttpMethod method, ClientHttpConnector transport, String url, @Nullable String body) {
      var request = webClient().clone().clientConnector(transport).build().method(method).uri(url);
      return (body == null ? request : request.bodyValue(body))
          .retrieve()
          .bodyToMono(String.class)
          .block();
    }

    private static reactor.netty.http.client.HttpClient reactor() {
      return reactor.netty.http.client.HttpClient.create()
          .followRedirect((request, response) -> response.status().code() == 303);
    }
  }

  @BeforeAll
  @Timeout(180)
  static void start() throws IOException {
    echo = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    echo.createContext(
        "/",
        exchange -> {
          byte[] body = exchange.getRequestBody().readAllBytes();
          exchange.getResponseHeaders().add("Content-Type", "text/plain");
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    echo.start();
    caller =
        new SpringApplicationBuilder(Caller.class)
            .properties(
                "spring.main.web-application-type=none",
                "spring.main.banner-mode=off",
                "paceline.bind=127.0.0.1:0",
                "spring.cloud.loadbalancer.clients.weighted.configurations=weighted",
                "spring.cloud.discovery.client.simple.instances.static[0].uri=http://localhost:2")
            .run();
    // Warm up the clients so that a five-second ejection cannot expire while classes are loading.
    register("first", echoPort());
    for (SpringClient client : SpringClient.values()) {
      assertThat(client.post("first", "call")).isEqualTo("call");
    }
    attempts.clear();
  }

  @AfterAll
  @Timeout(180)
  static void stop() {
    caller.close();
    echo.stop(0);
  }

  @AfterEach
  void reset() {
    attempts.clear();
    beforeSending = port -> {};
  }

  @Test
  void a_deregistered_instance_gets_no_calls() {
    register("orders", 8081);
    register("orders", 8082);
    assertThat(chosenPorts("orders")).containsExactlyInAnyOrder(8081, 8082);

    paceline().registry().deregister("orders-8082").join();
    assertThat(chosenPorts("orders")).containsExactly(8081);
  }

  @ParameterizedTest
  @EnumSource
  void an_idempotent_call_that_cannot_connect_is_retried_and_its_instance_is_ejected(
      SpringClient client) throws IOException {
    String service = client.service("refused");
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(LOOPBACK, 0));
      int refusing = notListening.getLocalPort();
      registerAndAddEchoOnceChosen(service, refusing);

      client.send(HttpMethod.DELETE, service, null);
      assertThat(attempts).containsExactly(refusing, echoPort());
      assertThat(chosenPorts(service)).containsExactly(echoPort());
      MeterRegistry meters = caller.getBean(MeterRegistry.class);
      for (String name : List.of("paceline.chooser.ejections", "paceline.chooser.retries")) {
        assertThat(meters.get(name).tag("service", service).counter().count()).isEqualTo(1);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_call_that_was_sent_is_not_retried_but_its_instance_is_ejected(SpringClient client)
      throws IOException {
    String service = client.service("broken");
    HttpServer dying = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    dying.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          // Closing the exchange without a response drops the connection.
          exchange.close();
        });
    dying.start();
    try {
      registerAndAddEchoOnceChosen(service, dying.getAddress().getPort());

      assertThatRuntimeException().isThrownBy(() -> client.post(service, "order 1"));
      assertThat(attempts).containsExactly(dying.getAddress().getPort());
      assertThat(chosenPorts(service)).containsExactly(echoPort());
    } finally {
      dying.stop(0);
    }
  }

  /**
   * Covers each client, with and without a body. The instance is either killed or redirects to its
   * own closed port.
   */
  static Stream<Arguments> failuresAfterArrival() {
    String redirect =
        ScriptedHttpServer.response("303 See Other\r\nLocation: /receipt\r\nConnection: close", "");
    return Stream.of(SpringClient.values())
        .flatMap(
            client ->
                Stream.of(
                    arguments(client, "order 1", redirect),
                    arguments(client, null, redirect),
                    arguments(client, null, "")));
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("failuresAfterArrival")
  void a_post_is_not_retried_if_its_instance_stops_after_it_arrived(
      SpringClient client, @Nullable String body, String response) throws Exception {
    ServerSocket listener = new ServerSocket(0, 50, LOOPBACK);
    String service = "stopped" + serials.incrementAndGet();
    registerAndAddEchoOnceChosen(service, listener.getLocalPort());
    FutureTask<?> call = inBackground(() -> client.post(service, body));
    try (Socket connection = acceptRequest(listener, call)) {
      // Close the listener before responding so that the client cannot reconnect.
      listener.close();
      connection.getOutputStream().write(response.getBytes(US_ASCII));
      connection.shutdownOutput();
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(call::isDone); // may succeed if the client ignores redirects
    }
    assertThat(attempts).containsExactly(listener.getLocalPort());
  }

  @Test
  void a_call_that_times_out_is_not_retried_but_its_instance_is_ejected() throws IOException {
    SimpleClientHttpRequestFactory impatient = new SimpleClientHttpRequestFactory();
    impatient.setReadTimeout(Duration.ofMillis(50));
    RestClient client = restClient().clone().requestFactory(impatient).build();
    try (ServerSocket frozen = new ServerSocket(0, 50, LOOPBACK)) {
      registerAndAddEchoOnceChosen("frozen", frozen.getLocalPort());

      assertThatRuntimeException()
          .isThrownBy(() -> client.get().uri("http://frozen/").retrieve().toBodilessEntity())
          .withCauseInstanceOf(SocketTimeoutException.class);
      assertThat(attempts).containsExactly(frozen.getLocalPort());
      assertThat(chosenPorts("frozen")).containsExactly(echoPort());
    }
  }

  @Test
  void a_custom_load_balancer_is_kept_and_sees_changes_immediately() {
    register("own-supplier", 8081);
    assertThat(chosenPorts("own-supplier")).containsExactly(1);

    LoadBalancerClientFactory balancers = caller.getBean(LoadBalancerClientFactory.class);
    assertThat(balancers.getInstance("own-balancer")).isInstanceOf(RandomLoadBalancer.class);
    assertThat(balancers.getInstance("weighted")).isInstanceOf(RoundRobinLoadBalancer.class);
    for (String service : List.of("own-balancer", "weighted")) {
      register(service, 8081);
      assertThat(chosenPorts(service)).containsExactly(8081);
      register(service, 8082);
      assertThat(chosenPorts(service)).containsExactlyInAnyOrder(8081, 8082);
    }
  }

  @Test
  void a_service_of_another_discovery_client_is_still_found() {
    assertThat(chosenPorts("static")).containsExactly(2);
  }

  @Test
  void a_filter_also_applies_while_the_catalog_is_not_current() {
    ChooserCustomizer excludeAll = (service, chooser) -> chooser.filter(entry -> false);
    try (var joining =
        new SpringApplicationBuilder(Caller.class)
            .initializers(it -> it.getBeanFactory().registerSingleton("excludeAll", excludeAll))
            .properties(
                "spring.main.web-application-type=none",
                "spring.main.banner-mode=off",
                "paceline.bind=127.0.0.1:0",
                "paceline.join=127.0.0.1:" + Ports.free())
            .run()) {
      // Use an external node, because local instances are critical until the local node has joined.
      NodeEntry external = NodeEntry.builder("external", "127.0.0.1", "dc1").build();
      Paceline member = joining.getBean(PacelineLifecycle.class).paceline();
      member.register(instance("excluded", 8081).externalNode(external).build());

      assertThat(joining.getBean(LoadBalancerClient.class).choose("excluded")).isNull();
    }
  }

  @Test
  void clients_work_after_a_restart_of_the_context() {
    register("restarted", echoPort());
    assertThat(SpringClient.REST_CLIENT.post("restarted", "before")).isEqualTo("before");

    caller.stop();
    caller.start();
    assertThat(SpringClient.REST_CLIENT.post("restarted", "after")).isEqualTo("after");
    register("restarted", 8082);
    assertThat(chosenPorts("restarted")).contains(8082);
  }

  /** Runs last, because Spring Boot 3.5.0 closes the meter registry when a child context closes. */
  @Test
  @Order(Order.DEFAULT + 1)
  void a_refresh_and_the_close_of_a_child_context_do_not_affect_the_node() {
    register("refreshed", echoPort());
    Paceline before = paceline();
    try (GenericApplicationContext child = new GenericApplicationContext(caller)) {
      child.refresh();
    }
    caller.getBean(ContextRefresher.class).refresh();
    assertThat(paceline()).isSameAs(before);
    assertThat(SpringClient.REST_CLIENT.post("refreshed", "after")).isEqualTo("after");

    caller.stop();
    boolean isRunning = caller.getBean(PacelineLifecycle.class).isRunning();
    caller.start();
    assertThat(isRunning).as("while the context is stopped").isFalse();
  }

  private static <T> T record(T request, ServiceInstance instance) {
    attempts.add(instance.getPort());
    beforeSending.accept(instance.getPort());
    return request;
  }

  /**
   * Registers an instance on the given port. Once it is chosen for the first attempt, registers an
   * echo instance as a retry target.
   */
  private static void registerAndAddEchoOnceChosen(String service, int port) {
    register(service, port);
    beforeSending = chosen -> register(service, echoPort());
  }

  private static void register(String service, int port) {
    paceline().register(instance(service, port).build());
  }

  private static io.paceline.catalog.ServiceInstance.Builder instance(String service, int port) {
    return io.paceline.catalog.ServiceInstance.builder(service).id(service + "-" + port).port(port);
  }

  private static FutureTask<?> inBackground(Runnable call) {
    FutureTask<?> task = new FutureTask<>(call, null);
    new Thread(task).start();
    return task;
  }

  /** Waits for the call's request. Sockets ignore JUnit's interrupt, so they need a timeout. */
  private static Socket acceptRequest(ServerSocket listener, FutureTask<?> call)
      throws IOException {
    listener.setSoTimeout(PATIENCE_MILLIS);
    try {
      Socket connection = listener.accept();
      connection.setSoTimeout(PATIENCE_MILLIS);
      assertThat(connection.getInputStream().read(new byte[4096])).isPositive();
      return connection;
    } catch (SocketTimeoutException e) {
      throw new AssertionError("no request arrived from " + call + ", which tried " + attempts, e);
    }
  }

  private static Set<Integer> chosenPorts(String service) {
    LoadBalancerClient balancer = caller.getBean(LoadBalancerClient.class);
    return Stream.generate(() -> requireNonNull(balancer.choose(service)).getPort())
        .limit(100)
        .collect(Collectors.toSet());
  }

  private static RestClient.Builder restClient() {
    return caller.getBean("balancedRestClient", RestClient.Builder.class);
  }

  private static WebClient.Builder webClient() {
    return caller.getBean("balancedWebClient", WebClient.Builder.class);
  }

  private static int echoPort() {
    return echo.getAddress().getPort();
  }

  private static Paceline paceline() {
    return caller.getBean(PacelineLifecycle.class).paceline();
  }
}
