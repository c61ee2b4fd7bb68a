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
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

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
    long order = random.nextLong();
    Deck paris = new Deck(selected(Scope.DATACENTER), order, /* fromBottom= */ false);
    Deck berlin = new Deck(selected(Scope.DATACENTER, Scope.BERLIN), order, /* fromBottom= */ true);
    Deck shared = new Deck(selected(Scope.SHARED), order, /* fromBottom= */ false);
    play(paris, testbed.paris(), REST, random.split());
    play(berlin, testbed.berlin(), REST, random.split());
    play(shared, testbed.paris(), SHARED_REST, random.split());
  }

  private Set<Fault> selected(Scope... scopes) {
    return selected.stream()
        .filter(fault -> List.of(scopes).contains(fault.scope))
        .collect(Collectors.toSet());
  }

  private void play(Deck deck, GossipPool pool, Duration rest, SplittableRandom random) {
    if (!deck.isEmpty()) {
      threads.repeat("the nemesis", rest, () -> inject(deck.draw(), pool, random));
    }
  }

  private void inject(Fault fault, GossipPool pool, SplittableRandom random) throws IOException {
    fault.script.run(new Scene(testbed, pool, random, threads, target -> announce(fault, target)));
  }

  private void announce(Fault fault, String target) {
    Injected injected = new Injected(recorder.nowMillis(), fault.toString(), target);
    recorder.add(injected);
    System.out.println(Timeline.line(injected));
  }
}
