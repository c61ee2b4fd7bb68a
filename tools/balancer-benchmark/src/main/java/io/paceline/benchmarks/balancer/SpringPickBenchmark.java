package io.paceline.benchmarks.balancer;

import static java.util.Objects.requireNonNull;

import io.paceline.differential.SpringApplications;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Side;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;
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

/**
 * Measures the CPU cost of a pick through a Spring application's default load balancer, with
 * Spring's cache enabled. Runs with and without Paceline are interleaved and warmed up as in {@link
 * RequestBenchmark}.
 */
@BenchmarkMode(Mode.SingleShotTime)
@Warmup(iterations = 5)
@Measurement(iterations = 10)
@Fork(value = 1, jvmArgsAppend = "-Xbatch")
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // fields are initialized by JMH
public class SpringPickBenchmark {
  private static final int PICKS = 200_000;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  @Param({"3", "2000"})
  public int instances;

  private final ClientRequest get =
      ClientRequest.create(HttpMethod.GET, URI.create("http://" + Deployment.SERVICE)).build();
  private final DefaultRequest<RequestDataContext> request =
      new DefaultRequest<>(new RequestDataContext(new RequestData(get), "default"));

  private ConfigurableApplicationContext plain;
  private ConfigurableApplicationContext paceline;

  @Setup
  public void start() {
    plain = SpringApplications.builder(Side.PLAIN, Instances.create(instances)).run();
    paceline = SpringApplications.builder(Side.PACELINE, Instances.create(instances)).run();
  }

  @TearDown
  public void stop() {
    plain.close();
    paceline.close();
  }

  @Benchmark
  public void alternate(CpuTotals totals, Blackhole sink) {
    totals.referenceNanos += batchNanos(plain, sink);
    totals.measuredNanos += batchNanos(paceline, sink);
    totals.requests += PICKS;
  }

  private long batchNanos(ConfigurableApplicationContext application, Blackhole sink) {
    ReactiveLoadBalancer<ServiceInstance> balancer =
        requireNonNull(
            application.getBean(LoadBalancerClientFactory.class).getInstance(Deployment.SERVICE));
    sink.consume(pick(balancer)); // fills Spring's cache

    // Start fresh in-flight requests for each batch. Otherwise an instance could become due for a
    // trial request, and picks would stop early at that instance.
    var filter = application.getBean(ReactorLoadBalancerExchangeFilterFunction.class);
    List<Disposable> inFlight = new ArrayList<>();
    for (int i = 0; i < instances * Instances.IN_FLIGHT_EACH; i++) {
      inFlight.add(filter.filter(get, routed -> Mono.never()).subscribe());
    }

    long before = THREADS.getCurrentThreadCpuTime();
    for (int i = 0; i < PICKS; i++) {
      sink.consume(pick(balancer));
    }
    long nanos = THREADS.getCurrentThreadCpuTime() - before;
    inFlight.forEach(Disposable::dispose);
    return nanos;
  }

  private ServiceInstance pick(ReactiveLoadBalancer<ServiceInstance> balancer) {
    return requireNonNull(requireNonNull(Mono.from(balancer.choose(request)).block()).getServer());
  }
}
