package io.paceline.benchmarks.balancer;

import static java.util.Objects.requireNonNull;

import com.linecorp.armeria.client.ClientRequestContext;
import com.linecorp.armeria.client.Endpoint;
import com.linecorp.armeria.client.endpoint.EndpointGroup;
import com.linecorp.armeria.client.endpoint.EndpointSelectionStrategy;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.catalog.internal.balancer.CallAttempt;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.fakes.FakeSource;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Compares the CPU cost of picking from 2,000 instances and from 3. To keep the load steady, each
 * Paceline pick also starts a request and completes the oldest one. The two sizes are interleaved
 * and warmed up as in {@link RequestBenchmark}.
 */
@BenchmarkMode(Mode.SingleShotTime)
@Warmup(iterations = 3)
@Measurement(iterations = 5)
@Fork(value = 1, jvmArgsAppend = "-Xbatch")
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // fields are initialized by JMH
public class PickBenchmark {
  private static final List<String> KEYS =
      IntStream.range(0, 100_000).mapToObj(i -> "user-" + i).toList();
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  @Param({"underLoad", "byKey", "withPreference", "armeria"})
  public String pick;

  private Function<String, Object> small;
  private Function<String, Object> large;

  @Setup
  public void start() {
    small = picker(3);
    large = picker(2_000);
  }

  @Benchmark
  public void alternate(CpuTotals totals, Blackhole sink) {
    totals.referenceNanos += batchNanos(small, sink);
    totals.measuredNanos += batchNanos(large, sink);
    totals.requests += KEYS.size();
  }

  private static long batchNanos(Function<String, Object> picker, Blackhole sink) {
    long before = THREADS.getCurrentThreadCpuTime();
    for (String key : KEYS) {
      sink.consume(picker.apply(key));
    }
    return THREADS.getCurrentThreadCpuTime() - before;
  }

  /**
   * Returns the pick function to measure. It builds the {@code Routing} on every request, as an
   * application would.
   */
  private Function<String, Object> picker(int instances) {
    return switch (pick) {
      case "underLoad" -> paceline(instances, key -> Routing.DEFAULT);
      case "byKey" -> paceline(instances, key -> Routing.key(key));
      case "withPreference" ->
          paceline(instances, key -> Routing.prefer(ServiceFilter.tag(Instances.TAG)));
      case "armeria" -> armeria(instances);
      default -> throw new IllegalArgumentException("unknown pick " + pick);
    };
  }

  /** Returns a pick function backed by a chooser with default settings. */
  private static Function<String, Object> paceline(
      int instances, Function<String, Routing> routing) {
    FakeSource source = new FakeSource();
    Instances.create(instances).forEach(instance -> source.put(instance.id(), instance));
    Balancer balancer =
        Balancer.of(ServiceChooser.builder(source.front(), Deployment.SERVICE).build());
    Queue<CallAttempt> inFlight = new ArrayDeque<>();
    return key -> {
      CallAttempt attempt = balancer.choose(routing.apply(key)).orElseThrow().begin();
      inFlight.add(attempt);
      if (inFlight.size() > instances * Instances.IN_FLIGHT_EACH) {
        inFlight.remove().end(200);
      }
      return attempt;
    };
  }

  /**
   * Returns a pick function that uses Armeria's default strategy, which doesn't track in-flight
   * requests.
   */
  private static Function<String, Object> armeria(int instances) {
    ClientRequestContext request = ClientRequestContext.of(HttpRequest.of(HttpMethod.GET, "/"));
    EndpointGroup group =
        EndpointGroup.of(
            EndpointSelectionStrategy.weightedRoundRobin(),
            Instances.create(instances).stream()
                .map(it -> Endpoint.of(it.address().orElseThrow(), it.port()))
                .toList());
    return key -> requireNonNull(group.selectNow(request));
  }
}
