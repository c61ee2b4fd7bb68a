package io.paceline.faults;

import io.paceline.faults.testbed.Applications;
import io.paceline.faults.testbed.GossipPool;
import io.paceline.faults.testbed.Machine;
import io.paceline.faults.testbed.MemberHost;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.faults.testbed.Testbed;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * What the nemesis does. Each fault ends by itself and leaves the system able to heal. The testbed
 * records the outages, so a new fault needs no change in the checker.
 */
enum Fault {
  /** SIGKILL, for shorter or longer than peers need to notice. */
  KILL(Scope.DATACENTER, at -> at.mortal().machine().stopped("KILL", at.hold(0, 30))),

  /** A graceful leave, and a later start. */
  LEAVE(Scope.DATACENTER, at -> at.mortal().machine().stopped("TERM", at.hold(0, 10))),

  /** An agent stops without a leave and starts at once, as for an upgrade. */
  RESTART(Scope.DATACENTER, at -> at.member(Role.AGENT).machine().stopped("INT", at.hold(0, 0))),

  /** The applications die with their member, which is down for longer than their TTL. */
  REBOOT(Scope.DATACENTER, Fault::reboot),

  PAUSE(Scope.DATACENTER, at -> at.anyMember().machine().paused(at.hold(2, 20))),

  CUT(Scope.DATACENTER, at -> at.anyMember().machine().cutOff(at.hold(5, 30))),

  /** A member starts while it can reach nothing. */
  START_CUT_OFF(Scope.DATACENTER, Fault::startCutOff),

  NEW_ADDRESS(Scope.DATACENTER, at -> at.movable().machine().move()),

  FULL_DISK(Scope.DATACENTER, Fault::fullDisk),

  /** Applications crash while many other checks hang. */
  HANGING_CHECKS(Scope.DATACENTER, Fault::hangingChecks),

  /** Names that never recur, as of preview environments. */
  UNIQUE_NAMES(Scope.DATACENTER, Fault::uniqueNames),

  ROTATE_KEY(Scope.DATACENTER, at -> at.pool().rotateKey()),

  /** Both gateways are killed; only the embedded member is left. */
  GATEWAYS_LOST(Scope.BERLIN, Fault::gatewaysLost),

  /** The device that multicast DNS imports says goodbye, and announces another instance. */
  NEW_PRINTER(Scope.BERLIN, Fault::newPrinter),

  WAN_CUT(Scope.SHARED, at -> at.testbed("the WAN").withoutWan(at.hold(5, 30))),

  ROTATE_CERTIFICATES(
      Scope.SHARED, at -> at.testbed("the WAN").certificates().rotate(at.hold(3, 5))),

  CONSUL_KILL(Scope.SHARED, at -> at.testbed("consul").consul().stopped("KILL", at.hold(0, 25))),

  CONSUL_PAUSE(Scope.SHARED, at -> at.testbed("consul").consul().paused(at.hold(5, 25))),

  /** Consul starts again without its data. */
  CONSUL_DATA_LOST(Scope.SHARED, Fault::consulDataLost),

  CONSUL_TOKEN_LOST(Scope.SHARED, at -> at.testbed("consul").withoutConsulToken(at.hold(5, 25)));

  /** Which of the nemesis' threads may inject a fault. */
  enum Scope {
    /** That of either datacenter. */
    DATACENTER,
    BERLIN,
    /** That of Consul and of the link between the datacenters. */
    SHARED
  }

  interface Script {
    void run(Scene at) throws IOException;
  }

  /** All but those under which docs/guarantees.md lists a known violation. */
  static Set<Fault> byDefault() {
    return EnumSet.complementOf(
        EnumSet.of(CONSUL_KILL, CONSUL_PAUSE, CONSUL_DATA_LOST, CONSUL_TOKEN_LOST));
  }

  private static final int NAMES = 60;

  final Scope scope;

  @SuppressWarnings("ImmutableEnumChecker") // the scripts capture nothing
  final Script script;

  Fault(Scope scope, Script script) {
    this.scope = scope;
    this.script = script;
  }

  private static void reboot(Scene at) throws IOException {
    MemberHost member = at.mortal();
    member.machine().stopped("KILL", crashAnd(member.applications(), at.hold(13, 20)));
  }

  private static void startCutOff(Scene at) throws IOException {
    Machine machine = at.mortal().machine();
    machine.cutOff(
        () -> {
          machine.stopped("KILL", at.hold(0, 0));
          at.hold(3, 8).run();
        });
  }

  private static void fullDisk(Scene at) throws IOException {
    MemberHost member = at.anyMember();
    member.machine().withFullDisk(crashAnd(member.applications(), at.hold(10, 15)));
  }

  private static void hangingChecks(Scene at) throws IOException {
    MemberHost member = at.anyMember();
    member.withHangingChecks(
        () -> {
          at.hold(4, 4).run();
          crashAnd(member.applications(), at.hold(12, 15)).run();
        });
  }

  /** At the seed, which in Paris is never restarted: a restart would hide what it retains. */
  private static void uniqueNames(Scene at) throws IOException {
    MemberHost member = at.member(Role.SEED);
    for (int i = 0; i < NAMES && at.pace(); i++) {
      member.useNameOnce();
    }
  }

  private static void gatewaysLost(Scene at) throws IOException {
    GossipPool pool = at.pool();
    Machine first = pool.member(Role.SEED).machine();
    Machine second = pool.member(Role.AGENT).machine();
    first.stopped("KILL", () -> second.stopped("KILL", at.hold(5, 20)));
  }

  /** The wait keeps the next fault away from the importer until the goodbye has reached it. */
  private static void newPrinter(Scene at) throws IOException {
    Testbed testbed = at.testbed("the printer");
    testbed.applicationsOf(testbed.printer()).redeploy();
    at.hold(3, 3).run();
  }

  private static void consulDataLost(Scene at) throws IOException {
    Testbed testbed = at.testbed("consul");
    Machine consul = testbed.consul();
    consul.stopped(
        "KILL",
        () -> {
          consul.eraseData();
          testbed.applicationsOf(consul).redeploy();
        });
  }

  private static Machine.Step crashAnd(Applications applications, Machine.Step next) {
    return () -> {
      applications.crash();
      next.run();
    };
  }

  /** Its name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
