package io.paceline.faults.testbed;

import io.paceline.faults.history.Fact.Outage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A machine that runs a Paceline member and the applications registered with it. */
public final class MemberHost {
  /** A member's role in its datacenter. */
  public enum Role {
    /** An agent at a fixed address that other members use to join the pool. */
    SEED,
    /** An agent that notifies its peers before it restarts. */
    AGENT,
    /** An application that embeds the library. */
    EMBEDDED
  }

  /** The maximum number of large instances to register. No testbed member accepts this many. */
  private static final int MAX_BULK_INSTANCES = 1_000;

  private final Role role;
  private final Machine machine;
  private final MemberDaemon daemon;
  private final Applications applications;
  private int namesUsed;

  MemberHost(Role role, Machine machine, MemberDaemon daemon, Applications applications) {
    this.role = role;
    this.machine = machine;
    this.daemon = daemon;
    this.applications = applications;
  }

  /**
   * Returns 24 kB of metadata, enough that leaking a few hundred records exceeds the heap growth
   * limit. The values are unique to each ID because the catalog deduplicates strings.
   */
  private static Map<String, String> bulkyMeta(String id) {
    Map<String, String> meta = new HashMap<>();
    for (int i = 0; i < 48; i++) {
      meta.put("key" + i, (id + "/" + i + "x".repeat(500)).substring(0, 500));
    }
    return Map.copyOf(meta);
  }

  public Role role() {
    return role;
  }

  public Machine machine() {
    return machine;
  }

  public Applications applications() {
    return applications;
  }

  MemberDaemon daemon() {
    return daemon;
  }

  /** Registers a service under a unique name, queries it through each API, and deregisters it. */
  public void useNameOnce() throws IOException {
    String name = "preview-" + machine.name() + "-" + ++namesUsed;
    Deployment preview = new Deployment(name, 80).withMeta(bulkyMeta(name));
    Retry.untilDone(name + " is registered", () -> daemon.register(preview));
    Retry.untilDone(name + " is answered", () -> daemon.touch(name));
    Retry.untilDone(name + " is answered by DNS", () -> new LocalDns(machine).find(name));
    Retry.untilDone(name + " is deregistered", () -> daemon.deregister(preview));
  }

  /** Runs the step while the member has 160 health checks against a target that never responds. */
  public void withHangingChecks(Machine.Step meanwhile) throws IOException {
    applications.startHangingChecks(daemon);
    meanwhile.run();
    applications.endHangingChecks();
  }

  /** Runs the step while the member cannot start a thread, and its idle ones are taken. */
  public void withoutThreads(Machine.Step meanwhile) throws IOException {
    machine.withoutNewThreads(() -> daemon.withBusyThreads(meanwhile));
  }

  /**
   * Registers large instances until the member rejects one, runs the step, and then deregisters
   * them.
   */
  public void withFullCatalog(Machine.Step meanwhile) throws IOException {
    machine.during(
        Outage.Kind.OVERFULL,
        () -> {
          List<Deployment> bulk = fill();
          meanwhile.run();
          for (Deployment one : bulk) {
            Retry.untilDone(one.id() + " is deregistered", () -> daemon.deregister(one));
          }
        });
  }

  /**
   * Registers large instances until a request fails. The result includes the instance from the
   * failed request, because that request may still have taken effect.
   */
  private List<Deployment> fill() throws IOException {
    List<Deployment> bulk = new ArrayList<>();
    while (bulk.size() < MAX_BULK_INSTANCES) {
      // Use many short tags, which take little space on the wire and on disk but a lot of memory on
      // peers.
      List<String> tags = new ArrayList<>(Collections.nCopies(3_000, "a"));
      // Make each list unique so that it isn't deduplicated.
      tags.set(0, "bulk-" + bulk.size());
      Deployment next = new Deployment("bulk", bulk.size() + 1).withTags(tags);
      bulk.add(next);
      try {
        daemon.register(next);
      } catch (IOException full) {
        machine.note("refused instance " + bulk.size() + ": " + full.getMessage());
        return bulk;
      }
    }
    throw new IOException(machine.name() + " has no limit for its services");
  }

  /**
   * Restarts the agent without leaving the cluster, as during an upgrade. Runs the step while the
   * agent is down.
   */
  public void restarted(Machine.Step meanwhile) throws IOException {
    Outage.Kind kind = role == Role.AGENT ? Outage.Kind.RESTARTING : Outage.Kind.UNREACHABLE;
    machine.stopped("INT", kind, meanwhile);
  }

  void recordResources() throws IOException {
    Retry.untilDone(
        machine.name() + " reports its heap", () -> machine.recordResources(daemon.heapKib()));
  }
}
