package io.paceline.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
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
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** An application calls real servers through Spring Cloud LoadBalancer. Each test has a service. */
@Timeout(180)
class LoadBalancerTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** The port of each attempt, as the application's transformers see it. */
  private static final List<Integer> attempts = new CopyOnWriteArrayList<>();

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

  /** The bean has the name of Spring's default, as in Spring's guide. */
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
  }

  enum SpringClient {
    REST_CLIENT,
    REST_TEMPLATE,
    WEB_CLIENT,
    FEIGN;

    String service(String purpose) {
      return purpose + ordinal();
    }

    @Nullable String post(String service, String body) {
      String url = "http://" + service + "/";
      return switch (this) {
        case REST_CLIENT ->
            restClient().build().post().uri(url).body(body).retrieve().body(String.class);
        case REST_TEMPLATE ->
            caller.getBean(RestTemplate.class).postForObject(url, body, String.class);
        case WEB_CLIENT ->
            webClient().post().uri(url).bodyValue(body).retrieve().bodyToMono(String.class).block();
        case FEIGN ->
            new FeignClientBuilder(caller).forType(EchoApi.class, service).build().post(body);
      };
    }

    @Nullable String postNothing(String service) {
      String url = "http://" + service + "/";
      return switch (this) {
        case REST_CLIENT -> restClient().build().post().uri(url).retrieve().body(String.class);
        case REST_TEMPLATE ->
            caller.getBean(RestTemplate.class).postForObject(url, null, String.class);
        case WEB_CLIENT -> webClient().post().uri(url).retrieve().bodyToMono(String.class).block();
        case FEIGN -> new FeignClientBuilder(caller).forType(EchoApi.class, service).build().post();
      };
    }
  }

  @BeforeAll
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
    // Loading a client's classes must not use up the five seconds of an ejection.
    register("first", echoPort());
    for (SpringClient client : SpringClient.values()) {
      assertThat(client.post("first", "call")).isEqualTo("call");
    }
    attempts.clear();
  }

  @AfterAll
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
  void a_call_that_was_never_sent_is_retried_and_its_instance_is_ejected(SpringClient client)
      throws IOException {
    String service = client.service("refused");
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(LOOPBACK, 0));
      int refusing = notListening.getLocalPort();
      registerAndAddEchoOnceChosen(service, refusing);

      assertThat(client.post(service, "order 1")).isEqualTo("order 1");
      assertThat(attempts).containsExactly(refusing, echoPort());
      assertThat(chosenPorts(service)).containsExactly(echoPort());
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
          exchange.close(); // without a response, this closes the connection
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

  @ParameterizedTest
  @EnumSource
  void a_post_without_a_body_is_not_repeated_if_its_instance_is_killed(SpringClient client)
      throws Exception {
    String service = client.service("killed");
    try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK)) {
      registerAndAddEchoOnceChosen(service, listener.getLocalPort());
      FutureTask<?> call = new FutureTask<>(() -> client.postNothing(service));
      new Thread(call).start();
      try (Socket connection = listener.accept();
          listener) { // closed first, so that no second connection is accepted
        assertThat(connection.getInputStream().read(new byte[4096])).isPositive();
      }

      assertThatException().isThrownBy(call::get);
      assertThat(attempts).containsExactly(listener.getLocalPort());
    }
  }

  @Test
  void a_call_that_times_out_is_not_retried_but_its_instance_is_ejected() throws IOException {
    SimpleClientHttpRequestFactory impatient = new SimpleClientHttpRequestFactory();
    impatient.setReadTimeout(Duration.ofMillis(50));
    RestClient client = restClient().clone().requestFactory(impatient).build();
    try (ServerSocket frozen = new ServerSocket(0, 1, LOOPBACK)) {
      registerAndAddEchoOnceChosen("frozen", frozen.getLocalPort());

      assertThatRuntimeException()
          .isThrownBy(() -> client.get().uri("http://frozen/").retrieve().toBodilessEntity())
          .withCauseInstanceOf(SocketTimeoutException.class);
      assertThat(attempts).containsExactly(frozen.getLocalPort());
      assertThat(chosenPorts("frozen")).containsExactly(echoPort());
    }
  }

  @Test
  void the_application_s_own_configuration_wins_and_has_no_cache_either() {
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
  void clients_work_after_a_restart_of_the_context() {
    register("restarted", echoPort());
    assertThat(SpringClient.REST_CLIENT.post("restarted", "before")).isEqualTo("before");

    caller.stop();
    caller.start();
    assertThat(SpringClient.REST_CLIENT.post("restarted", "after")).isEqualTo("after");
    register("restarted", 8082);
    assertThat(chosenPorts("restarted")).contains(8082);
  }

  @Test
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

  /** So the first attempt goes to the given port, and a retry would have an instance. */
  private static void registerAndAddEchoOnceChosen(String service, int port) {
    register(service, port);
    beforeSending = chosen -> register(service, echoPort());
  }

  private static void register(String service, int port) {
    paceline()
        .register(
            io.paceline.catalog.ServiceInstance.builder(service)
                .id(service + "-" + port)
                .port(port)
                .build());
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

  private static WebClient webClient() {
    return caller.getBean("balancedWebClient", WebClient.Builder.class).build();
  }

  private static int echoPort() {
    return echo.getAddress().getPort();
  }

  private static Paceline paceline() {
    return caller.getBean(PacelineLifecycle.class).paceline();
  }
}
