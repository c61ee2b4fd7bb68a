package io.paceline.simulator.wan;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.wan.engine.WanStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Simulates long-lived WAN connections that deliver encoded messages in order. As with TCP, data is
 * buffered during a partition and delivered afterward, unless the sender has closed the connection.
 */
final class WanNetwork {
  /** Per-message overhead: TCP/IP and Ethernet for a segment and its ack, plus TLS and framing. */
  private static final int OVERHEAD_BYTES = 2 * 66 + 38 + 3;

  private static final Duration RETRANSMIT = Duration.ofMillis(400);
  private static final Duration IN_POOL = Duration.ofNanos(300_000);

  /** The number of one-way trips that the TCP and TLS handshakes take before the first message. */
  private static final int HANDSHAKE_TRIPS = 4;

  private static final int SEGMENT_BYTES = 1_448;

  /** The number of unsent or in-flight bytes at which a stream stops being writable. */
  private static final int WINDOW_BYTES = 64 << 10;

  long bytesBetweenSites;

  private final Simulation simulation;
  // Never iterated, so hash order cannot affect the run.
  private final Map<String, WanMember> byHost = new HashMap<>();
  private final List<BiPredicate<WanMember, WanMember>> cuts = new ArrayList<>();
  private Predicate<WanMember> cannotDial = member -> false;
  private final Set<End> open = new LinkedHashSet<>();

  private Duration timePerByte = Duration.ZERO;
  private double loss;
  private final SeededRandom random;

  /** The time at which each site's uplink queue will be empty. */
  // Never iterated, so hash order cannot affect the run.
  private final Map<Site, Duration> busyUntil = new HashMap<>();

  WanNetwork(Simulation simulation) {
    this.random = new SeededRandom(simulation.seed());
    this.simulation = simulation;
  }

  void attach(WanMember member) {
    byHost.put(member.host, member);
  }

  /** Drops traffic between datacenters in both directions. Returns an action that restores it. */
  Runnable cut(Predicate<WanMember> one, Predicate<WanMember> other) {
    BiPredicate<WanMember, WanMember> cut =
        (a, b) ->
            !a.site.equals(b.site)
                && ((one.test(a) && other.test(b)) || (one.test(b) && other.test(a)));
    cuts.add(cut);
    return () -> cuts.remove(cut);
  }

  /** Blocks all of a member's WAN links, including those within its pool. Gossip is unaffected. */
  void cutLinksOf(WanMember member) {
    cuts.add((a, b) -> a.equals(member) || b.equals(member));
  }

  /** Blocks these members' outbound connections to other datacenters. Inbound ones still work. */
  void blockDialling(Predicate<WanMember> members) {
    cannotDial = members;
  }

  /** Sets the bandwidth and loss rate of each site's shared uplink. */
  void degrade(long bitsPerSecond, double lossProbability) {
    timePerByte = Duration.ofSeconds(Byte.SIZE).dividedBy(bitsPerSecond);
    loss = lossProbability;
  }

  /** Returns the delay that uplink queueing and TCP retransmissions add to a message. */
  private Duration queueing(Site from, Site to, int bytes) {
    Duration now = simulation.now();
    Duration sent =
        Collections.max(List.of(now, busyUntil.getOrDefault(from, now)))
            .plus(timePerByte.multipliedBy(bytes));
    busyUntil.put(from, sent);
    Duration delay = sent.minus(now);
    for (int offset = 0; offset < bytes; offset += SEGMENT_BYTES) {
      Duration timeout = from.delayTo(to).multipliedBy(2).plus(RETRANSMIT);
      for (; random.nextDouble() < loss; timeout = timeout.multipliedBy(2)) {
        delay = delay.plus(timeout);
      }
    }
    return delay;
  }

  void heal() {
    cuts.clear();
  }

  /** Resets these members' connections, like a firewall that has lost its state. */
  void reset(Predicate<WanMember> members) {
    for (End end : List.copyOf(open)) {
      if (members.test(end.owner)) {
        end.close();
        end.owner.input((engine, now) -> engine.onClosed(now, end, "reset"));
      }
    }
  }

  /**
   * Closes a stopped member's streams. Peers are notified only if the member's host is still up.
   */
  void onStopped(WanMember member) {
    open.stream().filter(end -> end.owner.equals(member)).toList().forEach(End::close);
  }

  WanStream connect(WanMember from, HostAndPort address, boolean inPool) {
    WanMember to = requireNonNull(byHost.get(address.host()));
    End near = new End(from, to);
    End far = new End(to, from);
    near.other = far;
    far.other = near;
    if (!from.site.has(to) && cannotDial.test(from)) {
      return near;
    }
    open.add(near);
    near.transmit(
        HANDSHAKE_TRIPS + 1,
        OVERHEAD_BYTES,
        () -> {
          open.add(far);
          to.input((engine, now) -> engine.onAccepted(now, far, inPool));
          if (!to.isRunning()) {
            far.close();
          }
        });
    return near;
  }

  private record Segment(Duration due, Runnable arrival) {}

  private final class End implements WanStream {
    private final WanMember owner;
    private final WanMember peer;
    private final ArrayDeque<Segment> inFlight = new ArrayDeque<>();
    private End other = this;
    private long unreceivedBytes;

    End(WanMember owner, WanMember peer) {
      this.owner = owner;
      this.peer = peer;
    }

    @Override
    public void send(Bytes message) {
      if (open.contains(this)) {
        int bytes = message.size() + OVERHEAD_BYTES;
        owner.bytesSent += bytes;
        bytesBetweenSites += owner.site.has(peer) ? 0 : bytes;
        unreceivedBytes += bytes;
        transmit(
            1,
            bytes,
            () -> {
              peer.bytesReceived += bytes;
              peer.input((engine, now) -> engine.onMessage(now, other, message));
              boolean wasFull = !isWritable();
              unreceivedBytes -= bytes;
              if (wasFull && isWritable()) {
                simulation.schedule(
                    Duration.ZERO,
                    () -> owner.input((engine, now) -> engine.onWritable(now, this)));
              }
            });
      }
    }

    @Override
    public boolean isWritable() {
      return unreceivedBytes < WINDOW_BYTES;
    }

    @Override
    public void close() {
      if (open.remove(this) && owner.hostAnswers) {
        transmit(
            1,
            OVERHEAD_BYTES,
            () -> peer.input((engine, now) -> engine.onClosed(now, other, "closed")));
      }
    }

    private void transmit(int trips, int bytes, Runnable arrival) {
      Duration delay = owner.site.delayTo(peer.site).plus(IN_POOL).multipliedBy(trips);
      if (!owner.site.has(peer)) {
        delay = delay.plus(queueing(owner.site, peer.site, bytes));
      }
      inFlight.add(new Segment(simulation.now().plus(delay), arrival));
      if (inFlight.size() == 1) {
        simulation.schedule(delay, this::deliver);
      }
    }

    private void deliver() {
      if (cuts.stream().anyMatch(cut -> cut.test(owner, peer))) {
        if (open.contains(this)) {
          simulation.schedule(RETRANSMIT, this::deliver);
        }
        return;
      }
      while (!inFlight.isEmpty() && inFlight.element().due().compareTo(simulation.now()) <= 0) {
        inFlight.remove().arrival().run();
      }
      if (!inFlight.isEmpty()) {
        simulation.schedule(inFlight.element().due().minus(simulation.now()), this::deliver);
      }
    }

    @Override
    public String toString() {
      return peer.name;
    }
  }
}
