package io.paceline.simulator;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.simulator.ScheduledEvent.Task;
import java.util.ArrayDeque;

/**
 * Queues a process's inbound and outbound messages during an {@link Anomaly}. At other times,
 * messages pass straight through. Not thread-safe.
 */
final class Backlog {
  /**
   * The simulated time it takes to read one message. It must be nonzero, or a backlog of any size
   * would drain in a 1 ms gap between anomalies.
   */
  private static final long READ_NANOS = 100_000;

  private final Simulation simulation;
  private final VirtualNode node;
  private final VirtualProcess process;
  private final ArrayDeque<Runnable> inputs = new ArrayDeque<>(0);
  private final ArrayDeque<Runnable> outputs = new ArrayDeque<>(0);
  private final Task nextRead = new Task(this::read);

  private boolean holding;
  private boolean probesBlock;
  private boolean blocked;

  Backlog(Simulation simulation, VirtualNode node, VirtualProcess process) {
    this.simulation = simulation;
    this.node = node;
    this.process = process;
  }

  void hold(boolean probesBlock) {
    simulation.note(node + " stops sending and receiving");
    this.probesBlock = probesBlock;
    holding = true;
  }

  void release() {
    simulation.note(node + " sends and receives again");
    holding = false;
    blocked = false;
    outputs.forEach(Runnable::run);
    outputs.clear();
    process.onTimer();
    read();
  }

  /** Returns whether the process is blocked in a send, which keeps its timers from running. */
  boolean isBlocked() {
    return blocked;
  }

  boolean isEmpty() {
    return !holding && inputs.isEmpty();
  }

  /** Delivers or queues an input. A full socket buffer drops datagrams, but not stream data. */
  void receive(Runnable input) {
    if (!holding && inputs.isEmpty()) {
      input.run();
    } else if (inputs.size() < VirtualNode.MAX_INBOX_PACKETS
        || !(input instanceof VirtualNetwork.Datagram)) {
      inputs.add(input);
    }
  }

  void send(Message first, Runnable output) {
    if (holding) {
      outputs.add(output);
      blocked |= probesBlock && (first instanceof Ping || first instanceof IndirectPing);
    } else {
      output.run();
    }
  }

  private void read() {
    if (!holding && !inputs.isEmpty() && node.runs(process)) {
      inputs.remove().run();
      simulation.at(simulation.nowNanos() + READ_NANOS, nextRead);
    }
  }
}
