package io.paceline.faults.testbed;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A machine with a member of Paceline, and the applications that register with it. */
public final class MemberHost {
  /** What a member is in its datacenter. */
  public enum Role {
    /** An agent and gateway candidate at a fixed address, through which the others join. */
    SEED,
    /** An agent and gateway candidate that accepts DNS UPDATE. */
    AGENT,
    /** An application with the library. */
    EMBEDDED
  }

  /** 24 kB, so that a few hundred retained records exceed what the heap may grow by. */
  private static final Map<String, String> BULKY_META = bulkyMeta();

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

  private static Map<String, String> bulkyMeta() {
    Map<String, String> meta = new HashMap<>();
    for (int i = 0; i < 48; i++) {
      meta.put("key" + i, "x".repeat(500));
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
    Deployment preview = new Deployment(name, 80, List.of(), false, BULKY_META);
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

  /** Restarts an agent with a further option, and afterwards without it. */
  public void withOption(String option, Machine.Step meanwhile) throws IOException {
    AgentDaemon agent = (AgentDaemon) daemon;
    machine.stopped("INT", () -> agent.startWith(List.of(option)));
    meanwhile.run();
    machine.stopped("INT", () -> agent.startWith(List.of()));
  }

  void recordResources() throws IOException {
    Retry.untilDone(
        machine.name() + " reports its heap", () -> machine.recordResources(daemon.heapKib()));
  }
}
