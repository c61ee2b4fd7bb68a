package io.paceline.faults;

import static io.paceline.faults.FaultClaim.APPLICATIONS;
import static io.paceline.faults.FaultClaim.CLOCK;
import static io.paceline.faults.FaultClaim.CONSUL_SERVERS;
import static io.paceline.faults.FaultClaim.DISK;
import static io.paceline.faults.FaultClaim.GOSSIP_KEYS;
import static io.paceline.faults.FaultClaim.NETWORK;
import static io.paceline.faults.FaultClaim.PRINTER;
import static io.paceline.faults.FaultClaim.PROCESS;
import static io.paceline.faults.FaultClaim.WHOLE_POOL;
import static io.paceline.faults.Target.ALL_BUT_THE_SEED;
import static io.paceline.faults.Target.ALL_MEMBERS;
import static io.paceline.faults.Target.ANY_MEMBER;
import static io.paceline.faults.Target.ANY_MORTAL;
import static io.paceline.faults.Target.ANY_MORTAL_AGENT;
import static io.paceline.faults.Target.ANY_MOVABLE;
import static io.paceline.faults.Target.BERLIN;
import static io.paceline.faults.Target.BERLINS_AGENT;
import static io.paceline.faults.Target.BERLINS_AGENTS;
import static io.paceline.faults.Target.CONSUL;
import static io.paceline.faults.Target.MORTAL_BERLIN;
import static io.paceline.faults.Target.THE_DATACENTER;
import static io.paceline.faults.Target.THE_EMBEDDED;
import static io.paceline.faults.Target.THE_SEED;

import io.paceline.faults.testbed.Applications.Withdrawal;
import io.paceline.faults.testbed.ConsulCluster;
import io.paceline.faults.testbed.Machine;
import io.paceline.faults.testbed.MemberHost;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.faults.testbed.Mode;
import io.paceline.faults.testbed.Testbed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The faults that the nemesis can inject. Each has a target, a script and a list of resources that
 * it needs exclusively. Every fault ends on its own and leaves the system in a recoverable state.
 * The testbed records the resulting outages, so adding a fault does not require changing the
 * checker.
 */
@SuppressWarnings("ImmutableEnumChecker") // the scripts capture nothing, and the list is immutable
enum Fault {
  /** Sends SIGKILL. The restart may come before or after the peers detect the failure. */
  KILL(ANY_MORTAL, at -> at.machine().stopped("KILL", at.hold(0, 30)), PROCESS),

  /**
   * Kills an embedded member in an otherwise healthy cluster, so that the time limit for crash
   * detection can be checked.
   */
  CRASH(THE_EMBEDDED, at -> at.machine().stopped("KILL", at.hold(4, 8)), WHOLE_POOL),

  /** A member leaves gracefully and starts again later. */
  LEAVE(ANY_MORTAL, at -> at.machine().stopped("TERM", at.hold(0, 10)), PROCESS),

  /** An agent restarts without leaving, as for an upgrade. Non-seed agents announce the restart. */
  RESTART(ANY_MORTAL_AGENT, at -> at.member().restarted(at.hold(0, 12)), PROCESS),

  /**
   * A member and its applications are killed together. The member stays down for longer than the
   * applications' TTL.
   */
  REBOOT(
      ANY_MORTAL,
      at -> at.machine().stopped("KILL", crashAnd(at, at.hold(13, 20))),
      PROCESS,
      APPLICATIONS),

  PAUSE(ANY_MEMBER, at -> at.machine().paused(at.hold(2, 20)), PROCESS),

  /** A member gets only a sliver of a core. */
  NO_CPU(ANY_MEMBER, Fault::noCpu, PROCESS),

  /** All members share a sliver of a core, as on an overloaded host. */
  ALL_WITHOUT_CPU(ALL_MEMBERS, Fault::noCpu, PROCESS),

  /** A member cannot start a thread, while its applications crash and are replaced. */
  NO_THREADS(
      ANY_MEMBER,
      at -> at.member().withoutThreads(crashAnd(at, at.hold(10, 25))),
      PROCESS,
      APPLICATIONS),

  /** A member cannot open a file or a socket, while its applications crash and are replaced. */
  NO_DESCRIPTORS(
      ANY_MEMBER,
      at -> at.machine().withoutNewDescriptors(crashAnd(at, at.hold(10, 25))),
      PROCESS,
      APPLICATIONS),

  /** All members but one leave. */
  SCALE_DOWN(
      ALL_BUT_THE_SEED, at -> Machine.allStopped(at.machines(), "TERM", at.hold(10, 45)), PROCESS),

  /** All members but one are killed. Their hosts stay up and refuse connections. */
  ALL_BUT_ONE_KILLED(
      ALL_BUT_THE_SEED, at -> Machine.allStopped(at.machines(), "KILL", at.hold(35, 45)), PROCESS),

  /** A host disappears without resetting a connection, like a reclaimed spot instance. */
  HOST_VANISHES(
      ANY_MORTAL, at -> Machine.allVanished(at.machines(), at.hold(5, 40)), PROCESS, NETWORK),
  /** All hosts but one disappear, for longer than their services are unknown. */
  ALL_BUT_ONE_VANISH(
      ALL_BUT_THE_SEED,
      at -> Machine.allVanished(at.machines(), at.hold(65, 75)),
      PROCESS,
      NETWORK),
  PARTITION(ANY_MEMBER, at -> at.machine().partitioned(at.hold(5, 30)), NETWORK),

  /** A member can send packets but not receive them. */
  DEAF(ANY_MEMBER, at -> at.machine().deaf(at.hold(5, 30)), NETWORK),

  /** A member can receive packets but not send them. */
  MUTE(ANY_MEMBER, at -> at.machine().mute(at.hold(5, 30)), NETWORK),

  PACKET_LOSS(
      ANY_MEMBER, at -> at.machine().lossy(at.between(5, 30) / 100.0, at.hold(15, 30)), NETWORK),

  /** A member starts during a network partition, which lasts until after it is ready. */
  START_PARTITIONED(ANY_MORTAL, Fault::startPartitioned, PROCESS, NETWORK),

  /** A member's address changes while it is running. */
  NEW_ADDRESS(ANY_MOVABLE, Fault::newAddress, PROCESS, NETWORK),

  /** A member is killed and restarts at a different address. */
  RETURN_ELSEWHERE(ANY_MOVABLE, Fault::returnElsewhere, PROCESS, NETWORK),

  /** The wall clock jumps by up to an hour in either direction and is later restored. */
  CLOCK_JUMP(
      ANY_MEMBER,
      at -> at.machine().withWrongClock(at.between(-3_600, 3_600), at.hold(15, 30)),
      CLOCK),

  FULL_DISK(
      ANY_MEMBER,
      at -> at.machine().withFullDisk(crashAnd(at, at.hold(10, 15))),
      DISK,
      APPLICATIONS),

  /**
   * Registers services on an agent until it reaches its memory limit, which is higher than its
   * peers' limit.
   */
  FULL_CATALOG(BERLINS_AGENT, at -> at.member().withFullCatalog(at.hold(10, 20)), PROCESS, DISK),

  /** Applications crash while many other checks hang. */
  HANGING_CHECKS(ANY_MEMBER, Fault::hangingChecks, APPLICATIONS),

  /** An instance's health check fails and later recovers. */
  RECOVERY(ANY_MEMBER, at -> withdraw(at, Withdrawal.FAILING_CHECK), APPLICATIONS),

  /**
   * An instance is drained. This fault also needs exclusive use of the process, because a
   * concurrent restart would cancel the drain.
   */
  DRAIN(ANY_MEMBER, at -> withdraw(at, Withdrawal.DRAIN), APPLICATIONS, PROCESS),

  /** An instance temporarily loses the tag that its clients filter on. */
  NEW_TAG(ANY_MEMBER, at -> withdraw(at, Withdrawal.OTHER_TAG), APPLICATIONS),

  /** An instance moves to a different port but keeps its ID. */
  NEW_PORT(ANY_MEMBER, Fault::newPort, APPLICATIONS),

  /** Registers service names that are used only once, as preview environments do. */
  UNIQUE_NAMES(THE_SEED, Fault::uniqueNames, APPLICATIONS),

  ROTATE_KEY(THE_DATACENTER, Fault::rotateKey, GOSSIP_KEYS),

  /** Both agents, which are the seeds, are killed; only the embedded member is left. */
  SEEDS_KILLED(
      BERLINS_AGENTS, at -> Machine.allStopped(at.machines(), "KILL", at.hold(5, 20)), PROCESS),

  /** All members in a datacenter leave and later restart. */
  DATACENTER_SHUT_DOWN(MORTAL_BERLIN, Fault::datacenterShutDown, WHOLE_POOL),

  /** The mDNS printer sends a goodbye packet and then announces a new instance. */
  NEW_PRINTER(BERLIN, Fault::newPrinter, WHOLE_POOL, PRINTER),

  CONSUL_LEADER_KILLED(CONSUL, at -> killConsulServers(at, 1), CONSUL_SERVERS),

  CONSUL_LEADER_PAUSED(
      CONSUL,
      at -> at.testbed().consul().disturb(servers -> servers.get(0).paused(at.hold(5, 25))),
      CONSUL_SERVERS),

  CONSUL_LEADER_PARTITIONED(
      CONSUL,
      at -> at.testbed().consul().disturb(servers -> servers.get(0).partitioned(at.hold(5, 25))),
      CONSUL_SERVERS),

  /** Two Consul servers are killed. The third still serves stale reads. */
  CONSUL_QUORUM_LOST(CONSUL, at -> killConsulServers(at, 2), CONSUL_SERVERS),

  CONSUL_DOWN(CONSUL, at -> killConsulServers(at, 3), CONSUL_SERVERS),

  /** All Consul servers restart with their data erased, including the keyring. */
  CONSUL_DATA_LOST(CONSUL, Fault::consulDataLost, CONSUL_SERVERS, GOSSIP_KEYS),

  /** The members' Consul token is deleted and later recreated. */
  CONSUL_TOKEN_LOST(CONSUL, Fault::consulTokenLost, CONSUL_SERVERS);

  interface Script {
    void run(Scene at) throws IOException;
  }

  /**
   * The number of unique names. It is large enough that leaking 24 kB per name exceeds the allowed
   * heap growth.
   */
  private static final int NAMES = 200;

  final Target target;
  final Script script;
  private final List<FaultClaim> claims;

  Fault(Target target, Script script, FaultClaim... claims) {
    this.target = target;
    this.script = script;
    this.claims = List.of(claims);
  }

  /** Returns the resources that this fault claims when it targets the given members. */
  Stream<String> parts(String datacenter, List<Role> roles) {
    return claims.stream().flatMap(claim -> claim.parts(datacenter, roles));
  }

  boolean isPossible(String datacenter, Set<Mode> modes) {
    return !(datacenter.equals(Testbed.PARIS) && modes.contains(Mode.ONE_DATACENTER))
        && !target.choices(datacenter, modes).isEmpty()
        && switch (this) {
          case CLOCK_JUMP -> modes.contains(Mode.FAKE_CLOCKS);
          case ROTATE_KEY ->
              datacenter.equals(Testbed.PARIS)
                  || !(modes.contains(Mode.UNENCRYPTED) || modes.contains(Mode.CONTAINER));
          default -> true;
        };
  }

  private static void noCpu(Scene at) throws IOException {
    Machine.allThrottled(at.machines(), at.between(1, 2), at.hold(15, 30));
  }

  private static void startPartitioned(Scene at) throws IOException {
    at.machine()
        .partitioned(
            () -> {
              at.machine().stopped("KILL", () -> {});
              at.hold(12, 35).run();
            });
  }

  private static void newAddress(Scene at) throws IOException {
    at.machine().move();
    at.hold(5, 10).run();
  }

  private static void returnElsewhere(Scene at) throws IOException {
    at.machine()
        .stopped(
            "KILL",
            () -> {
              at.hold(0, 15).run();
              at.machine().move();
            });
  }

  private static void hangingChecks(Scene at) throws IOException {
    at.member()
        .withHangingChecks(
            () -> {
              at.hold(4, 4).run();
              crashAnd(at, at.hold(12, 15)).run();
            });
  }

  /** Takes an instance out of service for long enough that every member should have noticed. */
  private static void withdraw(Scene at, Withdrawal how) throws IOException {
    at.applications().withdrawn(how, at.hold(30, 35));
  }

  private static void newPort(Scene at) throws IOException {
    at.hold(1, 1).run();
    at.applications().changePort();
    at.hold(3, 3).run();
  }

  /**
   * Registers many single-use service names. This targets the seed because the Paris seed is never
   * restarted, and a restart would hide a memory leak.
   */
  private static void uniqueNames(Scene at) throws IOException {
    for (int i = 0; i < NAMES && at.pace(); i++) {
      at.member().useNameOnce();
    }
  }

  private static void rotateKey(Scene at) throws IOException {
    at.hold(1, 1).run();
    at.pool().rotateKey();
  }

  /** Shuts a datacenter down. The seed leaves last and starts first. */
  private static void datacenterShutDown(Scene at) throws IOException {
    List<Machine> members = new ArrayList<>();
    at.pool().members().stream().map(MemberHost::machine).forEach(members::add);
    Collections.reverse(members);
    Machine.allStopped(members, "TERM", at.hold(5, 25));
  }

  /**
   * Replaces the printer's instance, then waits so that no other fault hits the importing member
   * before it receives the goodbye packet.
   */
  private static void newPrinter(Scene at) throws IOException {
    at.testbed().applicationsOf(at.testbed().printer()).redeploy();
    at.hold(3, 3).run();
  }

  /** Kills Consul servers, starting with the leader. */
  private static void killConsulServers(Scene at, int count) throws IOException {
    at.testbed()
        .consul()
        .disturb(servers -> Machine.allStopped(servers.subList(0, count), "KILL", at.hold(0, 25)));
  }

  /**
   * Restarts the Consul servers without their data. No member re-registers the external service, so
   * its owner has to redeploy it.
   */
  private static void consulDataLost(Scene at) throws IOException {
    Testbed testbed = at.testbed();
    testbed
        .consul()
        .disturb(
            servers ->
                Machine.allStopped(
                    servers,
                    "KILL",
                    () -> {
                      testbed.consul().eraseData();
                      testbed.externalApplications().redeploy();
                      at.hold(0, 0).run();
                    }));
  }

  private static void consulTokenLost(Scene at) throws IOException {
    ConsulCluster consul = at.testbed().consul();
    consul.disturb(
        servers -> {
          consul.revokeToken();
          at.hold(5, 25).run();
        });
  }

  private static Machine.Step crashAnd(Scene at, Machine.Step next) {
    return () -> {
      at.applications().crash();
      next.run();
    };
  }

  /** Returns the fault's command-line name. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
