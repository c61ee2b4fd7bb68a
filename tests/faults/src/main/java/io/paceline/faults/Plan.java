package io.paceline.faults;

import static io.paceline.faults.testbed.Testbed.BERLIN;
import static io.paceline.faults.testbed.Testbed.PARIS;

import io.paceline.faults.check.Bounds;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.faults.testbed.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Generates rounds of faults from a seed. Each round has two overlapping faults per datacenter, so
 * up to four are active at once. The least used faults are chosen first, with ties broken in favor
 * of untried pairs.
 *
 * <p>Guarantee 6 and the crash detection bound only apply after 30 s without an outage. To exercise
 * them, a quiet period precedes every odd-numbered round, and some faults are extended so that the
 * other fault's targets have time to recover. Not thread-safe.
 */
final class Plan {
  /**
   * A fault scheduled within a round.
   *
   * @param delay when the fault starts, relative to the start of the round
   * @param extension how much longer than usual the fault lasts
   * @param seed the seed for the fault's random choices
   */
  record Strike(
      Fault fault,
      String datacenter,
      List<Role> roles,
      Duration delay,
      Duration extension,
      long seed) {
    Stream<String> parts() {
      return fault.parts(datacenter, roles);
    }
  }

  /** Faults that are injected together after a quiet period. */
  record Round(Duration rest, List<Strike> strikes) {}

  private record Choice(Fault fault, List<Role> roles) {}

  private static final Duration SHORT_REST = Duration.ofSeconds(5);
  private static final Duration RECOVERY = Duration.ofMillis(Bounds.RECOVERY_MILLIS).plusSeconds(8);
  private static final int MAX_DELAY_MILLIS = 4_000;
  private static final int LONG_ONE_IN = 8;

  private final Random random;
  private final Set<Mode> modes;
  private final Map<Fault, Integer> uses = new EnumMap<>(Fault.class);
  private final Set<Set<Fault>> usedPairs = new HashSet<>();
  private int rounds;

  /**
   * Creates the plan for a seed.
   *
   * @param selected the faults to use, or an empty set to use all faults that the modes allow
   * @throws IllegalArgumentException if the modes do not allow a selected fault
   */
  Plan(long seed, Set<Fault> selected, Set<Mode> modes) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.modes = modes;
    for (Fault fault : selected.isEmpty() ? EnumSet.allOf(Fault.class) : selected) {
      if (fault.isPossible(PARIS, modes) || fault.isPossible(BERLIN, modes)) {
        uses.put(fault, 0);
      } else if (!selected.isEmpty()) {
        throw new IllegalArgumentException("the modes " + modes + " do not allow " + fault);
      }
    }
  }

  Set<Fault> faults() {
    return Collections.unmodifiableSet(uses.keySet());
  }

  boolean hasUsedEachFault() {
    return !uses.containsValue(0);
  }

  Round next() {
    List<Strike> strikes = new ArrayList<>();
    for (String datacenter :
        random.nextBoolean() ? List.of(PARIS, BERLIN) : List.of(BERLIN, PARIS)) {
      addPair(datacenter, strikes);
    }
    boolean hasCrash = strikes.stream().anyMatch(strike -> strike.fault() == Fault.CRASH);
    return new Round(rounds++ % 2 == 0 || hasCrash ? RECOVERY : SHORT_REST, List.copyOf(strikes));
  }

  /** Returns a round whose only fault is a crash in Berlin, which runs in every mode. */
  Round loneCrash() {
    List<Role> victim = List.of(Role.EMBEDDED);
    Strike crash =
        new Strike(Fault.CRASH, BERLIN, victim, Duration.ZERO, Duration.ZERO, random.nextLong());
    return new Round(RECOVERY, List.of(crash));
  }

  /**
   * Adds a pair of faults. To ensure that they overlap, the first fault is extended by the second
   * fault's start delay.
   */
  private void addPair(String datacenter, List<Strike> strikes) {
    Optional<Choice> first =
        choose(datacenter, strikes, Comparator.comparingInt(this::usesOf), Set.of());
    if (first.isEmpty()) {
      return;
    }
    Duration delay = Duration.ofMillis(random.nextInt(MAX_DELAY_MILLIS));
    strikes.add(strike(first.get(), datacenter, Duration.ZERO, delay));
    Fault partner = first.get().fault();
    Comparator<Fault> order =
        Comparator.<Fault, Integer>comparing(this::usesOf)
            .thenComparing(fault -> usedPairs.contains(EnumSet.of(fault, partner)));
    choose(datacenter, strikes, order, Set.of(partner))
        .ifPresent(
            second -> {
              strikes.add(strike(second, datacenter, delay, Duration.ZERO));
              usedPairs.add(EnumSet.of(partner, second.fault()));
            });
  }

  private int usesOf(Fault fault) {
    return uses.getOrDefault(fault, 0);
  }

  private Optional<Choice> choose(
      String datacenter, List<Strike> others, Comparator<Fault> order, Set<Fault> excluded) {
    List<String> claimed = others.stream().flatMap(Strike::parts).toList();
    List<Choice> choices = new ArrayList<>();
    for (Fault fault : uses.keySet()) {
      if (!excluded.contains(fault) && fault.isPossible(datacenter, modes)) {
        fault.target.choices(datacenter, modes).stream()
            .filter(roles -> fault.parts(datacenter, roles).noneMatch(claimed::contains))
            .forEach(roles -> choices.add(new Choice(fault, roles)));
      }
    }
    Collections.shuffle(choices, random);
    return choices.stream().min(Comparator.comparing(Choice::fault, order));
  }

  private Strike strike(Choice choice, String datacenter, Duration delay, Duration lead) {
    uses.merge(choice.fault(), 1, Integer::sum);
    Duration extension = random.nextInt(LONG_ONE_IN) == 0 ? lead.plus(RECOVERY) : lead;
    return new Strike(
        choice.fault(), datacenter, choice.roles(), delay, extension, random.nextLong());
  }
}
