package io.paceline.faults;

import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.testbed.Backbone;
import io.paceline.faults.testbed.Background;
import io.paceline.faults.testbed.ConsulCluster;
import io.paceline.faults.testbed.GossipPool;
import io.paceline.faults.testbed.Machine;
import io.paceline.faults.testbed.MemberHost;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.faults.testbed.Testbed;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Makes the random choices of one fault. Choosing its target announces the fault. */
final class Scene {
  private static final Duration PACE = Duration.ofMillis(100);

  private final Testbed testbed;
  private final GossipPool pool;
  private final RandomGenerator random;
  private final Background nemesis;
  private final Consumer<String> announce;

  Scene(
      Testbed testbed,
      GossipPool pool,
      RandomGenerator random,
      Background nemesis,
      Consumer<String> announce) {
    this.testbed = testbed;
    this.pool = pool;
    this.random = random;
    this.nemesis = nemesis;
    this.announce = announce;
  }

  MemberHost anyMember() {
    return choose(member -> true);
  }

  MemberHost member(Role role) {
    return choose(member -> member.role() == role);
  }

  /** Any but the seed of Paris. One process must live through the run, so that leaks add up. */
  MemberHost mortal() {
    return choose(member -> member != testbed.paris().member(Role.SEED));
  }

  /** Any but the seed, whose address is in the configuration of the others. */
  MemberHost movable() {
    return choose(member -> member.role() != Role.SEED);
  }

  MemberHost gateway() {
    return choose(pool.agents()::contains);
  }

  private MemberHost choose(Predicate<MemberHost> eligible) {
    List<MemberHost> members = pool.members().stream().filter(eligible).toList();
    MemberHost chosen = members.get(random.nextInt(members.size()));
    announce.accept(chosen.machine().name());
    return chosen;
  }

  GossipPool pool() {
    announce.accept(pool.datacenter());
    return pool;
  }

  ConsulCluster consul() {
    return testbed(Outage.CONSUL).consul();
  }

  /** For a fault that has another target, and affects the link as well. */
  Backbone wan() {
    return testbed.wan();
  }

  /** For a fault whose target is not a member. */
  Testbed testbed(String target) {
    announce.accept(target);
    return testbed;
  }

  /** Waits for a random time, or until the run ends. */
  Machine.Step hold(int secondsMin, int secondsMax) {
    Duration time = Duration.ofMillis(random.nextLong(secondsMin * 1000L, secondsMax * 1000L + 1));
    return () -> nemesis.sleep(time);
  }

  /** Waits between the steps of a series; false if the run ends. */
  boolean pace() {
    return nemesis.sleep(PACE);
  }
}
