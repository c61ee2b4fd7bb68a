package io.paceline.simulator;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.StreamId;
import io.paceline.simulator.ScheduledEvent.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated TCP connection. It carries one request and an optional reply, and is then closed or
 * kept open. It can be refused, time out or break at any step. Not thread-safe.
 */
final class VirtualStream {
  /** The point at which an injected failure breaks the stream. */
  enum BreakPoint {
    NOWHERE,
    BEFORE_REQUEST,
    AFTER_REQUEST,
    BEFORE_REPLY
  }

  /** One end of the stream. It belongs to one process and does not survive a restart. */
  private final class End {
    private final VirtualNode node;
    private final VirtualProcess process;
    private final StreamId id;
    private boolean open = true;
    private boolean kept;
    private long lastArrivalNanos;

    private End(VirtualNode node, StreamId id) {
      this.node = node;
      this.process = node.process();
      this.id = id;
    }

    private boolean isOpen() {
      return open && node.runs(process);
    }

    private void shut() {
      open = false;
      process.forget(id);
    }

    private void receive(VirtualNode from, Message message) {
      node.whenAwake(
          () -> {
            if (isOpen()) {
              List<Message> parts = List.of(message);
              simulation.trace().arrival(simulation.nowNanos(), from, node, "stream", parts);
              process.onStream(id, message);
            }
          });
    }

    private void closed(CloseReason reason) {
      node.whenAwakeWithoutLoss(
          () -> {
            if (isOpen()) {
              shut();
              process.onStreamClosed(id, reason);
            }
          });
    }
  }

  private static final long BREAK_NANOS = 1_000_000;

  private final Simulation simulation;
  private final SeededRandom random;
  private final BreakPoint breaks;
  private final @Nullable VirtualNode target;
  private final End opener;
  private @Nullable End acceptor;
  private boolean forgotten;

  /**
   * @param target the destination; null if no node has that address
   */
  VirtualStream(
      Simulation simulation,
      SeededRandom random,
      VirtualNode from,
      StreamId id,
      @Nullable VirtualNode target,
      BreakPoint breaks) {
    this.simulation = simulation;
    this.random = random;
    this.breaks = breaks;
    this.target = target;
    this.opener = new End(from, id);
  }

  void open(Message first) {
    simulation.network().meters().forEach(meter -> meter.onOpened(opener.node, first));
    simulation.after(
        simulation.options().swim().pushPull().streamTimeout().toNanos(), this::expire);
    VirtualNode to = target;
    if (to == null) {
      simulation.after(0, () -> opener.closed(CloseReason.CONNECT_FAILED));
    } else {
      hop(opener.node, to, () -> sendSyn(to, first));
    }
  }

  /** Handles the arrival of the SYN at the target node. */
  private void sendSyn(VirtualNode to, Message first) {
    if (to.isUp() && !to.rejectsStreams()) {
      hop(to, opener.node, () -> hop(opener.node, to, () -> accept(to, first)));
    } else if (to.isUp() || to.hostAnswers()) {
      hop(to, opener.node, () -> opener.closed(CloseReason.REFUSED));
      // Otherwise the host is down and doesn't respond, so the connection attempt times out.
    }
  }

  private void accept(VirtualNode to, Message first) {
    if (!to.isUp() || breaks == BreakPoint.BEFORE_REQUEST) {
      opener.closed(CloseReason.IO_ERROR);
      return;
    }
    End end = new End(to, to.process().accept(this));
    acceptor = end;
    end.receive(opener.node, simulation.network().wire().stream(first, true));
    if (breaks == BreakPoint.AFTER_REQUEST) {
      simulation.after(random.exponential(BREAK_NANOS), () -> end(CloseReason.IO_ERROR));
    }
  }

  void keep(StreamId by) {
    End end = by.outgoing() ? opener : acceptor;
    if (end != null) {
      end.kept = true;
    }
  }

  /** Sends the reply, then closes the accepting end unless it is being kept open. */
  void reply(Message message) {
    End end = acceptor;
    if (end == null || !end.isOpen()) {
      return;
    }
    if (!end.kept) {
      end.shut();
    }
    simulation.network().meters().forEach(meter -> meter.onStream(end.node, message));
    if (breaks == BreakPoint.BEFORE_REPLY) {
      simulation.after(random.exponential(BREAK_NANOS), () -> end(CloseReason.IO_ERROR));
      return;
    }
    Message read = simulation.network().wire().stream(message, false);
    hop(
        end.node,
        opener.node,
        () -> {
          opener.receive(end.node, read);
          if (!end.kept) {
            opener.closed(CloseReason.CLOSED_BY_PEER);
          }
        });
  }

  /** Closes one end. The peer receives any data already sent before it sees the close. */
  void close(StreamId by) {
    End end = by.outgoing() ? opener : acceptor;
    if (end == null || !end.isOpen()) {
      return;
    }
    end.shut();
    VirtualNode to = target;
    if (end == opener && to != null) {
      // The handshake may still be in progress, so allow three hops for earlier data to arrive.
      hop(end.node, to, () -> hop(to, end.node, () -> hop(end.node, to, this::onAccepted)));
    } else if (end != opener) {
      hop(end.node, opener.node, () -> opener.closed(CloseReason.CLOSED_BY_PEER));
    }
  }

  private void onAccepted() {
    End end = acceptor;
    if (end != null) {
      end.closed(CloseReason.CLOSED_BY_PEER);
    }
  }

  /**
   * Handles a node's crash. The peer is notified only if the crashed node's host is still running.
   */
  void crashed(VirtualNode node, boolean systemAnswers) {
    End other = node == opener.node ? acceptor : opener;
    if (other != null && systemAnswers) {
      hop(node, other.node, () -> other.closed(CloseReason.IO_ERROR));
    }
  }

  /** Returns whether both ends keep the connection open, as they do for a watch. */
  boolean isKept() {
    End end = acceptor;
    return opener.kept && end != null && end.kept;
  }

  /** Resets the connection at both ends, as a middlebox or an attacker would. */
  void reset() {
    end(CloseReason.IO_ERROR);
  }

  /** Simulates a NAT timeout: all further data is dropped, and neither end is notified. */
  void forget() {
    forgotten = true;
  }

  private void expire() {
    if (!opener.kept) {
      end(CloseReason.TIMED_OUT);
    }
  }

  private void end(CloseReason reason) {
    opener.closed(reason);
    End end = acceptor;
    if (end != null) {
      end.closed(reason);
    }
  }

  /** Sends a segment and runs the callback if it arrives. Segments arrive in order. */
  private void hop(VirtualNode from, VirtualNode to, Runnable arrive) {
    long nanos = simulation.network().segmentNanos(from, to);
    if (nanos < 0 || forgotten) {
      return;
    }
    End end = acceptor;
    End sender = end != null && from == end.node ? end : opener;
    long arrival = Math.max(simulation.nowNanos() + nanos, sender.lastArrivalNanos);
    sender.lastArrivalNanos = arrival;
    simulation.at(arrival, new Task(arrive));
  }
}
