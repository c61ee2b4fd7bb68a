package io.paceline.benchmarks.calls;

import io.paceline.benchmarks.calls.FaultTrial.Kind;
import io.paceline.benchmarks.calls.OrdersDeployment.Instance;
import io.paceline.testing.RoutedNetwork;
import io.paceline.testing.RoutedNetwork.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Injects and repairs faults. */
record OrdersFaults(RoutedNetwork network, Host callerHost) {
  /**
   * Injects the faults, waits for the fault duration, and repairs them. Returns the time at which
   * they took effect.
   */
  long inject(Map<Instance, Kind> victims) throws IOException, InterruptedException {
    List<String> rules = new ArrayList<>();
    for (var victim : victims.entrySet()) {
      Instance instance = victim.getKey();
      switch (victim.getValue()) {
        case CRASH -> instance.process().kill();
        case SHUTDOWN -> instance.process().terminate();
        case HANG -> instance.process().signal("STOP");
        case PARTITION -> rules.addAll(RoutedNetwork.separate(callerHost, instance.host()));
        default -> rules.addAll(RoutedNetwork.silence(instance.host()));
      }
    }
    network.add(rules);
    long effective = System.nanoTime();
    TimeUnit.NANOSECONDS.sleep(FaultTrial.FAULT.toNanos());

    network.remove(rules);
    for (var victim : victims.entrySet()) {
      repair(victim.getKey(), victim.getValue());
    }
    return effective;
  }

  private static void repair(Instance instance, Kind kind) throws IOException {
    if (kind == Kind.HANG) {
      instance.process().signal("CONT");
    } else if (kind == Kind.CRASH || kind == Kind.SHUTDOWN) {
      instance.process().awaitExit();
      instance.process().startAgain();
      instance.process().awaitOutput(ProcessGroup.READY);
    }
  }
}
