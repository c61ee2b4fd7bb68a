package io.paceline.simulator.balancing;

import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.balancing.CallBalancer.Pick;
import io.paceline.simulator.balancing.SimulatedInstance.Reply;
import io.paceline.simulator.balancing.SimulatedInstance.Request;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Simulates one situation with one kind of balancer, in virtual time. */
final class CallSimulation {
  private record InFlight(Request request, Pick pick, Reply reply) {}

  private final Situation situation;
  private final List<SimulatedInstance> instances;
  private final PriorityQueue<InFlight> inFlight =
      new PriorityQueue<>((a, b) -> Double.compare(a.reply.time(), b.reply.time()));

  private final double[] durations;
  private final int[] attempts;
  private int ended;
  private int failed;
  private int sentToFaulty;

  private CallSimulation(Situation situation) {
    this.situation = situation;
    this.instances =
        situation.faults().stream().map(fault -> new SimulatedInstance(situation, fault)).toList();
    this.durations = new double[situation.calls()];
    this.attempts = new int[situation.instances()];
  }

  /** Runs a situation. Every contender gets the same calls at the same times. */
  static CallResults run(Situation situation, Contender contender) {
    long seed = SeededRandom.mix(situation.seed()) + (contender == Contender.CONTROL ? 1 : 0);
    SeededRandom choices = new SeededRandom(seed).split();
    try (DefaultServiceCatalog catalog = ChooserBalancer.catalog(situation.instances())) {
      List<CallBalancer> callers =
          Stream.generate(() -> contender.create(catalog, situation.instances(), choices))
              .limit(situation.callers())
              .toList();
      return new CallSimulation(situation).run(callers);
    }
  }

  private CallResults run(List<CallBalancer> callers) {
    SeededRandom random = new SeededRandom(situation.seed());
    double now = 0;
    for (int i = 0; i < situation.calls(); i++) {
      now += Situation.Work.EXPONENTIAL.draw(random) / situation.rate();
      endCallsUntil(now);
      Request request = request(now, random);
      send(request, callers.get(request.caller()).begin(now), now);
    }
    endCallsUntil(Double.POSITIVE_INFINITY);
    Arrays.sort(durations);
    double slowest = durations.length * 0.01;
    double p99 = durations[(int) (durations.length - slowest)];
    double maxP99 =
        durations[(int) (durations.length - Math.max(1, slowest - 3 * Math.sqrt(slowest)))];
    return new CallResults(situation.calls(), failed, p99, maxP99, sentToFaulty, imbalance());
  }

  private Request request(double now, SeededRandom random) {
    double kind = random.nextDouble();
    int status = 200;
    if (kind < situation.errorShare()) {
      status = 500;
    } else if (kind < situation.errorShare() + situation.notFoundShare()) {
      status = 404;
    }
    double work = situation.work().draw(random) * situation.meanWork();
    return new Request(random.nextInt(situation.callers()), now, work, status, random.nextDouble());
  }

  private void send(Request request, Pick pick, double now) {
    int instance = pick.instance();
    attempts[instance]++;
    sentToFaulty += situation.faults().get(instance).isActive(now) ? 1 : 0;
    inFlight.add(new InFlight(request, pick, instances.get(instance).call(request, now)));
  }

  private void endCallsUntil(double time) {
    while (!inFlight.isEmpty() && inFlight.element().reply.time() <= time) {
      InFlight call = inFlight.remove();
      int status = call.reply.status();
      double now = call.reply.time();
      Pick retry = call.pick.end(status, now);
      if (retry != null) {
        send(call.request, retry, now);
      } else if (status == call.request.status() && status != 500) {
        durations[ended++] = now - call.request.start();
      } else {
        durations[ended++] = situation.timeout();
        failed++;
      }
    }
  }

  private double imbalance() {
    IntSummaryStatistics healthy =
        IntStream.range(0, attempts.length)
            .filter(i -> situation.faults().get(i).kind() == InstanceFault.Kind.NONE)
            .map(i -> attempts[i])
            .summaryStatistics();
    return healthy.getSum() == 0 ? 1 : healthy.getMax() / healthy.getAverage();
  }
}
