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
import io.paceline.catalog.balancer.engine.Balancer;
import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.fakes.FakeSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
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

/**
 * Measures the cost of picking an instance. Each Paceline pick also starts a request and completes
 * the oldest one, which keeps the load steady.
 */
@BenchmarkMode(Mode.AverageTime)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 2, time = 1)
@Fork(value = 1, jvmArgsAppend = "-Xbatch")
public class PickBenchmark {
  /** A chooser with its default settings. */
  @State(Scope.Thread)
  public static class Chooser {
    @Param({"3", "2000"})
    public int instances;

    private final FakeSource source = new FakeSource();
    private final Balancer balancer =
        Balancer.of(ServiceChooser.builder(source.front(), Deployment.SERVICE).build());
    private final Queue<CallAttempt> inFlight = new ArrayDeque<>();
    private final List<String> keys =
        IntStream.range(0, 65_536).mapToObj(i -> "user-" + i).toList();
    private int turn;

    @Setup
    public void register() {
      Instances.create(instances).forEach(instance -> source.put(instance.id(), instance));
    }

    void request(Routing routing) {
      inFlight.add(balancer.choose(routing).orElseThrow().begin());
      if (inFlight.size() > instances * Instances.IN_FLIGHT_EACH) {
        inFlight.remove().end(200);
      }
    }

    String nextKey() {
      turn = (turn + 1) % keys.size();
      return keys.get(turn);
    }
  }

  /** Armeria's default strategy, which does not track requests. */
  @State(Scope.Thread)
  public static class Armeria {
    @Param({"3", "2000"})
    public int instances;

    private final ClientRequestContext request =
        ClientRequestContext.of(HttpRequest.of(HttpMethod.GET, "/"));
    private EndpointGroup group = EndpointGroup.of();

    @Setup
    public void register() {
      group =
          EndpointGroup.of(
              EndpointSelectionStrategy.weightedRoundRobin(),
              Instances.create(instances).stream()
                  .map(it -> Endpoint.of(it.address().orElseThrow(), it.port()))
                  .toList());
    }
  }

  @Benchmark
  public void underLoad(Chooser chooser) {
    chooser.request(Routing.DEFAULT);
  }

  @Benchmark
  public void byKey(Chooser chooser) {
    chooser.request(Routing.key(chooser.nextKey()));
  }

  /** The routing is built for each request, as an application would. */
  @Benchmark
  public void withPreference(Chooser chooser) {
    chooser.request(Routing.prefer(ServiceFilter.tag(Instances.TAG)));
  }

  @Benchmark
  public Endpoint armeria(Armeria armeria) {
    return requireNonNull(armeria.group.selectNow(armeria.request));
  }
}
