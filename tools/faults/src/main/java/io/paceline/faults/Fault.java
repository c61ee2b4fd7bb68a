package io.paceline.faults;

import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.testbed.Applications;
import io.paceline.faults.testbed.ConsulCluster;
import io.paceline.faults.testbed.Machine;
import io.paceline.faults.testbed.MemberHost;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.faults.testbed.Testbed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * What the nemesis does. Each fault ends by itself and leaves the system able to heal. The testbed
 * records the outages, so a new fault needs no change in the checker.
 */
enum Fault {
  /** SIGKILL, for shorter or longer than peers need to notice. */
  KILL(Scope.DATACENTER, at -> at.mortal().machine().stopped("KILL", at.hold(0, 30))),

  /** SIGKILL of an embedded member, whose peers are calm and so can hide its instances at once. */
  CRASH(Scope.DATACENTER, Fault::crash),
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

  /** A gateway reaches its own datacenter, but not the other one. */
  GATEWAY_FIREWALLED(Scope.DATACENTER, at -> at.gateway().machine().firewalled(at.hold(10, 30))),

  /** Both gateways are killed; only the embedded member is left. */
  GATEWAYS_LOST(Scope.BERLIN, Fault::gatewaysLost),

  /** All members leave, so that the datacenter says goodbye. Later it returns. */
  DATACENTER_SHUT_DOWN(Scope.BERLIN, Fault::datacenterShutDown),

  /** One agent unlinks the other datacenter, and later links it again. */
  UNLINK(Scope.BERLIN, Fault::unlink),

  /** A second pool with the same name dials in, and stays while the real one is cut off. */
  TWIN(Scope.BERLIN, Fault::twin),

  /** The device that multicast DNS imports says goodbye, and announces another instance. */
  NEW_PRINTER(Scope.BERLIN, Fault::newPrinter),

  WAN_CUT(Scope.SHARED, at -> at.testbed(Outage.WAN).wan().cut(at.hold(5, 30))),

  ROTATE_CERTIFICATES(
      Scope.SHARED, at -> at.testbed(Outage.WAN).certificates().rotate(at.hold(3, 5))),

  CONSUL_LEADER_KILLED(Scope.SHARED, at -> killConsulServers(at, 1)),

  CONSUL_LEADER_PAUSED(
      Scope.SHARED, at -> at.consul().disturb(servers -> servers.get(0).paused(at.hold(5, 25)))),

  CONSUL_LEADER_CUT_OFF(
      Scope.SHARED, at -> at.consul().disturb(servers -> servers.get(0).cutOff(at.hold(5, 25)))),

  /** The last server still responds to stale reads. */
  CONSUL_QUORUM_LOST(Scope.SHARED, at -> killConsulServers(at, 2)),

  CONSUL_DOWN(Scope.SHARED, at -> killConsulServers(at, 3)),

  /** All servers start again without their data. */
  CONSUL_DATA_LOST(Scope.SHARED, Fault::consulDataLost),

  /** The members' token is deleted, and later created again. */
  CONSUL_TOKEN_LOST(Scope.SHARED, Fault::consulTokenLost);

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

  private static final int NAMES = 60;

  final Scope scope;

  @SuppressWarnings("ImmutableEnumChecker") // the scripts capture nothing
  final Script script;

  Fault(Scope scope, Script script) {
    this.scope = scope;
    this.script = script;
  }

  /** After the previous fault, the watches need some seconds to return. */
  private static void crash(Scene at) throws IOException {
    Machine machine = at.member(Role.EMBEDDED).machine();
    at.hold(11, 11).run();
    machine.stopped("KILL", at.hold(3, 8));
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
    List<Machine> gateways = machines(at.pool().agents());
    at.wan().during(Outage.Kind.DOWN, () -> Machine.allStopped(gateways, "KILL", at.hold(5, 20)));
  }

  /** The gateways leave last, as docs/how-to/unlink-a-datacenter.md prescribes. */
  private static void datacenterShutDown(Scene at) throws IOException {
    List<Machine> members = new ArrayList<>(machines(at.pool().members()));
    Collections.reverse(members);
    at.wan().during(Outage.Kind.DOWN, () -> Machine.allStopped(members, "TERM", at.hold(5, 25)));
  }

  private static void unlink(Scene at) throws IOException {
    MemberHost agent = at.member(Role.AGENT);
    Machine.Step unlinked = () -> at.wan().during(Outage.Kind.UNLINKED, at.hold(22, 30));
    at.wan().during(Outage.Kind.UNLINKING, () -> agent.withOption("--wan-unlink=paris", unlinked));
  }

  /** A name belongs to the first pool that links with it, so the real one must be linked first. */
  private static void twin(Scene at) throws IOException {
    Testbed testbed = at.testbed("berlin");
    List<Machine> gateways = machines(testbed.berlin().agents());
    Machine.Step cut =
        () -> gateways.get(0).firewalled(() -> gateways.get(1).firewalled(at.hold(15, 25)));
    testbed.awaitLink();
    testbed.twin().running(() -> at.wan().during(Outage.Kind.CUT_OFF, cut));
  }

  private static List<Machine> machines(List<MemberHost> members) {
    return members.stream().map(MemberHost::machine).toList();
  }

  /** The wait keeps the next fault away from the importer until the goodbye has reached it. */
  private static void newPrinter(Scene at) throws IOException {
    Testbed testbed = at.testbed("the printer");
    testbed.applicationsOf(testbed.printer()).redeploy();
    at.hold(3, 3).run();
  }

  /** The leader is the first to die. */
  private static void killConsulServers(Scene at, int count) throws IOException {
    at.consul()
        .disturb(servers -> Machine.allStopped(servers.subList(0, count), "KILL", at.hold(0, 25)));
  }

  /** No member registers the external service again, so its owner replaces it. */
  private static void consulDataLost(Scene at) throws IOException {
    Testbed testbed = at.testbed(Outage.CONSUL);
    testbed
        .consul()
        .disturb(
            servers ->
                Machine.allStopped(
                    servers,
                    "KILL",
                    () -> {
                      for (Machine server : servers) {
                        server.eraseData();
                      }
                      testbed.externalApplications().redeploy();
                    }));
  }

  private static void consulTokenLost(Scene at) throws IOException {
    ConsulCluster consul = at.consul();
    consul.disturb(
        servers -> {
          consul.revokeToken();
          at.hold(5, 25).run();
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
