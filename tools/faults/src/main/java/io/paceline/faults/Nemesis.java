package io.paceline.faults;

import io.paceline.faults.Fault.Scope;
import io.paceline.faults.check.Timeline;
import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.testbed.Background;
import io.paceline.faults.testbed.GossipPool;
import io.paceline.faults.testbed.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Injects faults on three threads: one for each datacenter, and one for Consul and the link between
 * them. So faults of different parts overlap, and no host has two at once. The seed decides each
 * thread's faults, targets and durations; how the threads interleave also depends on the machine.
 */
final class Nemesis {
  private static final Duration REST = Duration.ofSeconds(5);

  /** The shared parts affect every member, so they get more time without a fault. */
  private static final Duration SHARED_REST = Duration.ofSeconds(12);

  private final Testbed testbed;
  private final Recorder recorder;
  private final Set<Fault> selected;
  private final Background threads;

  Nemesis(Testbed testbed, Recorder recorder, Set<Fault> selected, Background threads) {
    this.testbed = testbed;
    this.recorder = recorder;
    this.selected = selected;
    this.threads = threads;
  }

  void start(SplittableRandom random) {
    start(testbed.paris(), Set.of(Scope.DATACENTER), REST, random.nextLong());
    start(testbed.berlin(), Set.of(Scope.DATACENTER, Scope.BERLIN), REST, random.nextLong());
    start(testbed.paris(), Set.of(Scope.SHARED), SHARED_REST, random.nextLong());
  }

  private void start(GossipPool pool, Set<Scope> scopes, Duration rest, long seed) {
    List<Fault> faults =
        selected.stream().filter(fault -> scopes.contains(fault.scope)).sorted().toList();
    Random random = new Random(seed);
    Deque<Fault> deck = new ArrayDeque<>();
    if (!faults.isEmpty()) {
      threads.repeat("the nemesis", rest, () -> inject(draw(deck, faults, random), pool, random));
    }
  }

  /** No fault is repeated before each has had its turn. */
  private static Fault draw(Deque<Fault> deck, List<Fault> faults, Random random) {
    if (deck.isEmpty()) {
      List<Fault> shuffled = new ArrayList<>(faults);
      Collections.shuffle(shuffled, random);
      deck.addAll(shuffled);
    }
    return deck.remove();
  }

  private void inject(Fault fault, GossipPool pool, Random random) throws IOException {
    fault.script.run(new Scene(testbed, pool, random, threads, target -> announce(fault, target)));
  }

  private void announce(Fault fault, String target) {
    Injected injected = new Injected(recorder.nowMillis(), fault.toString(), target);
    recorder.add(injected);
    System.out.println(Timeline.line(injected));
  }
}
