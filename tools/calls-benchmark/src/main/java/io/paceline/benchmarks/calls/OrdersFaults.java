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

/** Injects and repairs faults. Safe for concurrent use on different instances. */
record OrdersFaults(RoutedNetwork network, Host callerHost) {
  /** Blocks until the faults are repaired, and returns the time at which they had taken effect. */
  long inject(Map<Instance, Kind> victims) throws IOException, InterruptedException {
    List<String> rules = new ArrayList<>();
    for (var victim : victims.entrySet()) {
      Instance instance = victim.getKey();
      switch (victim.getValue()) {
        case KILL -> instance.process().kill();
        case STOP -> instance.process().terminate();
        case FREEZE -> instance.process().signal("STOP");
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
    if (kind == Kind.FREEZE) {
      instance.process().signal("CONT");
    } else if (kind == Kind.KILL || kind == Kind.STOP) {
      instance.process().awaitExit();
      instance.process().startAgain();
      instance.awaitStart();
    }
  }
}
