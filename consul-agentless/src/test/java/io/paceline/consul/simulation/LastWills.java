package io.paceline.consul.simulation;

import static io.paceline.consul.LenientJson.array;

import io.paceline.consul.model.ModelRequest;
import io.paceline.consul.simulation.Guarantees.Guarantee;
import io.paceline.consul.simulation.Guarantees.Violation;
import java.time.Duration;
import java.util.List;

/** Checks that last wills mark the nodes of dead processes, and no others (rule A12). */
final class LastWills {
  /** How long a member may take to notice that it has lost all peers at once (guarantee 2). */
  private static final Duration NOTICED = Duration.ofSeconds(90);

  /** A follower may lag, and the server needs a moment for the transaction. */
  private static final Duration SLACK = Duration.ofSeconds(3);

  private final World world;

  LastWills(World world) {
    this.world = world;
    world.consul.onTransaction = this::onTransaction;
  }

  /** Only a will changes both a key and a check. */
  private void onTransaction(ModelRequest transaction) {
    if (transaction.body().contains("\"KV\"") && transaction.body().contains("\"Check\"")) {
      world.hosts.stream()
          .filter(host -> host.name.equals(transaction.token()))
          .forEach(this::checkHasNoSession);
    }
  }

  private void checkHasNoSession(Host owner) {
    world.note("the will of " + owner.name + " has marked its node");
    if (!array(world.consul.get("session/node/" + owner.nodeName())).isEmpty()) {
      throw new Violation(
          Guarantee.WILL_SPARES_ITS_OWNER, owner.name + " was marked, but has a session");
    }
  }

  /** Checks that a member with peers has no key, unless Consul has brought it back. */
  void checkNoNeedlessKey() {
    for (Host host : running()) {
      boolean needsNone = world.gossip.isPresent() || world.hasSessionChecks;
      boolean mayBeBack = host.hasLateKeyWrite || world.hasRestoredBackup;
      if (needsNone && !mayBeBack && world.consul.keys().contains("paceline/" + host.nodeName())) {
        throw new Violation(Guarantee.NOTHING_GROWS, host.name + " still has the key of a will");
      }
    }
  }

  /**
   * Kills all processes, and checks that Consul marks those that had no peer, although no process
   * is left to write the mark. Call it at the end of a run, to find wills that the faults have
   * lost.
   */
  void killTheLastProcesses() {
    List<Host> last = running().stream().filter(Host::hasRegistered).toList();
    if (world.gossip.isPresent()) {
      Host survivor = world.pick(last);
      last = List.of(survivor);
      running().stream().filter(host -> !host.equals(survivor)).forEach(host -> host.kill(true));
      world.time.runFor(NOTICED);
    }
    world.note("the last processes are killed");
    running().forEach(host -> host.kill(true));
    world.time.runFor(world.sessionTtl().multipliedBy(2).plus(SLACK));
    for (Host host : last) {
      if (host.liveness().equals("passing")) {
        throw new Violation(Guarantee.LAST_PROCESS_IS_MARKED, host.name + " is still passing");
      }
    }
  }

  private List<Host> running() {
    return world.hosts.stream().filter(Host::isRunning).toList();
  }
}
