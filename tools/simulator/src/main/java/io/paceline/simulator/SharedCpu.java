package io.paceline.simulator;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.PushPull;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A CPU quota that all nodes share, like the guests of one host. Without a limit, work takes no
 * time. With one, the nodes take turns, and the work of one node delays all others. Not
 * thread-safe.
 *
 * <p>The costs are rough estimates from a cluster of 100 JVMs. They are good enough to show whether
 * overload feeds itself, but not to tune a protocol.
 */
public final class SharedCpu {
  private static final long SLICE_MICROS = 3_000;
  private static final long WAKEUP_MICROS = 350;
  private static final long PACKET_MICROS = 60;
  private static final long MESSAGE_MICROS = 8;
  private static final long STREAM_MESSAGE_MICROS = 750;
  private static final long EVENT_MICROS = 300;

  /** The work that a process has yet to do. */
  private static final class Work {
    final VirtualNode node;
    final VirtualProcess process;
    final Queue<Runnable> inputs = new ArrayDeque<>();
    @Nullable Runnable timer;
    boolean runnable;

    /** How far the process has overrun its earlier slices. */
    long debtMicros;

    Work(VirtualNode node) {
      this.node = node;
      this.process = node.process();
    }
  }

  private final Simulation simulation;
  private final SeededRandom random;
  private final Map<VirtualProcess, Work> byProcess = new HashMap<>(); // never iterated
  private final List<Work> runQueue = new ArrayList<>();
  private double cores = Double.POSITIVE_INFINITY;
  private boolean busy;
  private long usedMicros;

  SharedCpu(Simulation simulation, SeededRandom random) {
    this.simulation = simulation;
    this.random = random;
  }

  /** Limits all nodes together to the given number of cores, such as 0.5. */
  public void limit(double value) {
    simulation.note("all nodes share " + value + " cores");
    cores = value;
  }

  /** Returns the CPU time that the nodes have used under a limit, in seconds. */
  public double usedSeconds() {
    return usedMicros / 1e6;
  }

  boolean isLimited() {
    return Double.isFinite(cores);
  }

  // Costs, which the sender and the receiver both pay

  void chargePacket(List<Message> parts) {
    charge(PACKET_MICROS + parts.size() * MESSAGE_MICROS);
  }

  void chargeStream(Message message) {
    int entries = message instanceof PushPull state ? state.nodes().size() : 1;
    charge(STREAM_MESSAGE_MICROS + entries * MESSAGE_MICROS);
  }

  void chargeEvent() {
    charge(EVENT_MICROS);
  }

  private void charge(long micros) {
    usedMicros += isLimited() ? micros : 0;
  }

  // Scheduling

  /** Handles an input of a running node when it gets the CPU. */
  void runInput(VirtualNode node, Runnable input) {
    if (isLimited() || busy) {
      wake(node).inputs.add(input);
    } else {
      input.run();
    }
  }

  /** Runs a node's timers once it has read its input, as the production driver does. */
  void runTimer(VirtualNode node, Runnable timer) {
    if (isLimited() || busy) {
      wake(node).timer = timer;
    } else {
      timer.run();
    }
  }

  private Work wake(VirtualNode node) {
    Work work = byProcess.computeIfAbsent(node.process(), process -> new Work(node));
    if (!work.runnable) {
      work.runnable = true;
      runQueue.add(work);
    }
    if (!busy) {
      busy = true;
      simulation.after(0, this::nextTurn);
    }
    return work;
  }

  private void nextTurn() {
    busy = !runQueue.isEmpty();
    if (busy) {
      // In a strict round robin, every ack would arrive before its sender's next turn.
      Work work = runQueue.remove(random.nextInt((runQueue.size() + 1) / 2));
      work.runnable = work.node.runs(work.process) && !work.node.isPaused();
      long micros = work.runnable ? runSlice(work) : 0;
      if (work.runnable) {
        runQueue.add(work);
      }
      simulation.after((long) (micros * 1_000 / cores), this::nextTurn);
    }
  }

  /** Runs a process until it is idle or its slice is over, and returns how long that took. */
  private long runSlice(Work work) {
    long endMicros = usedMicros + SLICE_MICROS - work.debtMicros;
    if (usedMicros < endMicros) {
      charge(WAKEUP_MICROS);
    }
    while (usedMicros < endMicros && !work.inputs.isEmpty()) {
      work.inputs.remove().run();
    }
    Runnable timer = work.timer;
    if (usedMicros < endMicros && timer != null) {
      work.timer = null;
      timer.run();
    }
    work.debtMicros = Math.max(0, usedMicros - endMicros);
    work.runnable = work.debtMicros > 0 || work.timer != null || !work.inputs.isEmpty();
    return SLICE_MICROS - Math.max(0, endMicros - usedMicros);
  }
}
