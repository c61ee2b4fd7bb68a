package io.paceline.faults;

import static io.paceline.faults.testbed.MemberHost.Role.AGENT;
import static io.paceline.faults.testbed.MemberHost.Role.EMBEDDED;
import static io.paceline.faults.testbed.MemberHost.Role.SEED;

import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.faults.testbed.Mode;
import io.paceline.faults.testbed.Testbed;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The members of a datacenter that a fault can target. No fault stops the Paris seed (or the Berlin
 * seed if Berlin runs alone), because leaks only show in a process that survives the whole run.
 */
enum Target {
  ANY_MEMBER,
  ANY_MORTAL,
  ANY_MORTAL_AGENT,
  /**
   * Any member except the seed, which cannot move because the others are configured with its
   * address.
   */
  ANY_MOVABLE,
  THE_SEED,
  THE_EMBEDDED,
  ALL_MEMBERS,
  ALL_BUT_THE_SEED,
  THE_DATACENTER,
  CONSUL,
  BERLIN,
  /** All of Berlin, if its seed may be stopped. */
  MORTAL_BERLIN,
  BERLINS_AGENT,
  BERLINS_AGENTS;

  /** Returns the groups of members that the fault can target. The list may be empty. */
  List<List<Role>> choices(String datacenter, Set<Mode> modes) {
    boolean isBerlin = datacenter.equals(Testbed.BERLIN);
    boolean isSeedMortal = isBerlin && !modes.contains(Mode.ONE_DATACENTER);
    return switch (this) {
      case ANY_MEMBER -> oneOf(SEED, AGENT, EMBEDDED);
      case ANY_MORTAL -> isSeedMortal ? oneOf(SEED, AGENT, EMBEDDED) : oneOf(AGENT, EMBEDDED);
      case ANY_MORTAL_AGENT -> isSeedMortal ? oneOf(SEED, AGENT) : oneOf(AGENT);
      case ANY_MOVABLE -> oneOf(AGENT, EMBEDDED);
      case THE_SEED -> oneOf(SEED);
      case THE_EMBEDDED -> oneOf(EMBEDDED);
      case ALL_MEMBERS -> allOf(SEED, AGENT, EMBEDDED);
      case ALL_BUT_THE_SEED -> allOf(EMBEDDED, AGENT);
      case THE_DATACENTER -> allOf();
      case CONSUL -> isBerlin ? List.of() : allOf();
      case BERLIN -> isBerlin ? allOf() : List.of();
      case MORTAL_BERLIN -> isSeedMortal ? allOf() : List.of();
      case BERLINS_AGENT -> isBerlin ? oneOf(AGENT) : List.of();
      case BERLINS_AGENTS -> isSeedMortal ? allOf(SEED, AGENT) : List.of();
    };
  }

  private static List<List<Role>> oneOf(Role... roles) {
    return Stream.of(roles).map(List::of).toList();
  }

  private static List<List<Role>> allOf(Role... roles) {
    return List.of(List.of(roles));
  }
}
