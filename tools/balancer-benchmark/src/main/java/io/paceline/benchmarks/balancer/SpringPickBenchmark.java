package io.paceline.benchmarks.balancer;

import static java.util.Objects.requireNonNull;

import io.paceline.differential.SpringApplications;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Side;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.web.reactive.function.client.ClientRequest;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Measures a pick by a Spring application's default load balancer, with Spring's cache enabled. */
@BenchmarkMode(Mode.AverageTime)
@Warmup(iterations = 8, time = 1)
@Measurement(iterations = 4, time = 1)
@Fork(1)
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup
public class SpringPickBenchmark {
  @Param({"3", "2000"})
  public int instances;

  @Param public Side side;

  private final ClientRequest get =
      ClientRequest.create(HttpMethod.GET, URI.create("http://" + Deployment.SERVICE)).build();
  private final DefaultRequest<RequestDataContext> request =
      new DefaultRequest<>(new RequestDataContext(new RequestData(get), "default"));
  private final List<Disposable> inFlight = new ArrayList<>();

  private ConfigurableApplicationContext application;
  private ReactiveLoadBalancer<ServiceInstance> balancer;

  @Setup
  public void start() {
    application = SpringApplications.builder(side, Instances.create(instances)).run();
    balancer =
        requireNonNull(
            application.getBean(LoadBalancerClientFactory.class).getInstance(Deployment.SERVICE));
    pick(); // fills Spring's cache
  }

  /**
   * Renews the requests in flight, because a pick stops early at an instance that is due a trial.
   */
  @Setup(Level.Iteration)
  public void openRequests() {
    inFlight.forEach(Disposable::dispose);
    inFlight.clear();
    var filter = application.getBean(ReactorLoadBalancerExchangeFilterFunction.class);
    for (int i = 0; i < instances * Instances.IN_FLIGHT_EACH; i++) {
      inFlight.add(filter.filter(get, routed -> Mono.never()).subscribe());
    }
  }

  @TearDown
  public void stop() {
    application.close();
  }

  @Benchmark
  public ServiceInstance pick() {
    return requireNonNull(requireNonNull(Mono.from(balancer.choose(request)).block()).getServer());
  }
}
