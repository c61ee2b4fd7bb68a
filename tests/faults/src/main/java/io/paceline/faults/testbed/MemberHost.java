package io.paceline.faults.testbed;

import io.paceline.faults.history.Fact.Outage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A machine with a Paceline member, and the applications that register with it. */
public final class MemberHost {
  /** A member's role in its datacenter. */
  public enum Role {
    /** An agent and gateway candidate at a fixed address, through which the others join. */
    SEED,
    /** An agent and gateway candidate that announces its restarts. */
    AGENT,
    /** An application that embeds the library. */
    EMBEDDED
  }

  /**
   * The maximum number of large instances to register, which is more than any testbed member
   * accepts.
   */
  private static final int BULK_MAX = 1_000;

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
   * Returns 24 kB of metadata, so that a few hundred leaked records exceed the allowed heap growth.
   * It differs for each ID, because the catalog deduplicates strings.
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

  /** Registers a name that never recurs, asks each API for it, and deregisters it. */
  public void useNameOnce() throws IOException {
    String name = "preview-" + machine.name() + "-" + ++namesUsed;
    Deployment preview = new Deployment(name, 80).withMeta(bulkyMeta(name));
    Retry.untilDone(name + " is registered", () -> daemon.register(preview));
    Retry.untilDone(name + " is answered", () -> daemon.touch(name));
    Retry.untilDone(name + " is answered by DNS", () -> new LocalDns(machine).find(name));
    Retry.untilDone(name + " is deregistered", () -> daemon.deregister(preview));
  }

  /** Gives the member 160 checks whose target never responds. */
  public void withHangingChecks(Machine.Step meanwhile) throws IOException {
    applications.startHangingChecks(daemon);
    meanwhile.run();
    applications.endHangingChecks();
  }

  /** Registers large instances until the member refuses one, and deregisters them afterwards. */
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
    while (bulk.size() < BULK_MAX) {
      // Short tags are small on the wire and on the disk, but large in the peers' memory.
      List<String> tags = new ArrayList<>(Collections.nCopies(3_000, "a"));
      tags.set(0, "bulk-" + bulk.size()); // equal lists would be stored once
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

  /** Stops an agent without a leave, as for an upgrade, and starts it again. */
  public void restarted(Machine.Step meanwhile) throws IOException {
    Outage.Kind kind = role == Role.AGENT ? Outage.Kind.RESTARTING : Outage.Kind.UNREACHABLE;
    machine.stopped("INT", kind, meanwhile);
  }

  /**
   * Restarts an agent with a different value for one option, runs the step, and restarts the agent
   * with the usual value.
   */
  public void withOption(String option, Machine.Step meanwhile) throws IOException {
    AgentDaemon agent = (AgentDaemon) daemon;
    restarted(() -> agent.startWith(List.of(option)));
    meanwhile.run();
    restarted(() -> agent.startWith(List.of()));
  }

  void recordResources() throws IOException {
    Retry.untilDone(
        machine.name() + " reports its heap", () -> machine.recordResources(daemon.heapKib()));
  }
}
