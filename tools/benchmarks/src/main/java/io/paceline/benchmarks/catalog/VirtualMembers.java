package io.paceline.benchmarks.catalog;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.testing.VirtualTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;

/**
 * Runs many catalogs on one thread in virtual time, over a lossless network with 0.5 to 1.5 ms of
 * latency.
 *
 * <p>A full replica holds everything. A stub only broadcasts its own services. It shares the
 * address of a replica, which receives its messages. So the replicas know as many members as there
 * are owners, while broadcasts and digests run among the replicas only.
 */
final class VirtualMembers {
  /** The type code (third byte) of a digest message; see docs/reference/wire.md. */
  static final int DIGEST = 1;

  /** The first of the two message types that carry records. */
  private static final int BLOCKS = 4;

  private static final int KINDS = 10;
  private static final int KIND_AT = 2;

  private final RandomGenerator random;
  private final List<VirtualMember> replicas = new ArrayList<>();
  private final List<VirtualMember> stubs = new ArrayList<>();
  private final Map<PeerAddress, VirtualMember> byAddress = new LinkedHashMap<>();
  private final VirtualTime time = new VirtualTime(0, this::nextDeadline, this::runDeadlines);

  private final long[] countByKind = new long[KINDS];
  private final long[] bytesByKind = new long[KINDS];
  private long streams;

  VirtualMembers(RandomGenerator random, int replicaCount, int stubCount) {
    this.random = random;
    for (int i = 0; i < replicaCount; i++) {
      VirtualMember replica = new VirtualMember("replica-" + i, address(i), false, this);
      replicas.add(replica);
      byAddress.put(replica.address, replica);
    }
    for (int i = 0; i < stubCount; i++) {
      PeerAddress host = address(i % replicaCount);
      stubs.add(new VirtualMember("owner-" + i, host, true, this));
    }
    all().forEach(member -> member.start(now()));
    replicas.forEach(this::announce);
    stubs.forEach(stub -> replicas.forEach(replica -> stub.knows(now(), replica)));
  }

  private static PeerAddress address(int index) {
    return PeerAddress.of(new InetSocketAddress("10.0.0." + (index + 1), 7946));
  }

  /** Reports all members to a replica, as the membership layer would. */
  private void announce(VirtualMember replica) {
    List<VirtualMember> others = new ArrayList<>(all());
    others.remove(replica);
    others.forEach(other -> replica.knows(now(), other));
  }

  /** Returns all members, with the replicas before the stubs. */
  List<VirtualMember> all() {
    List<VirtualMember> all = new ArrayList<>(replicas);
    all.addAll(stubs);
    return all;
  }

  List<VirtualMember> replicas() {
    return Collections.unmodifiableList(replicas);
  }

  /** Restarts a replica with an empty catalog. */
  VirtualMember restart(int index) {
    VirtualMember old = replicas.get(index);
    VirtualMember renewed = new VirtualMember(old.name, old.address, false, this);
    replicas.set(index, renewed);
    byAddress.put(renewed.address, renewed);
    renewed.start(now());
    announce(renewed);
    return renewed;
  }

  RandomGenerator random() {
    return random;
  }

  // Time.

  long now() {
    return time.now();
  }

  void at(long delayNanos, Runnable action) {
    time.after(Duration.ofNanos(delayNanos), action);
  }

  void runFor(Duration duration) {
    time.runFor(duration);
  }

  private long nextDeadline() {
    long next = Long.MAX_VALUE;
    for (VirtualMember replica : replicas) {
      next = Math.min(next, replica.timers.next());
    }
    for (VirtualMember stub : stubs) {
      next = Math.min(next, stub.timers.next());
    }
    return next;
  }

  private void runDeadlines() {
    for (VirtualMember member : all()) {
      if (member.timers.next() <= now()) {
        member.timers.run(now());
      }
    }
  }

  // The network.

  void carry(VirtualMember from, PeerAddress to, Bytes body, boolean stream) {
    if (from.isStub && body.at(KIND_AT) < BLOCKS) {
      return;
    }
    count(body, stream);
    at(
        500_000 + random.nextLong(1_000_000),
        () -> {
          VirtualMember receiver = byAddress.get(to);
          if (receiver != null) {
            receiver.catalog.onMessage(now(), stream ? null : from.address, body);
            receiver.catalog.snapshot(); // as an engine does after each input
          }
        });
  }

  void exchange(PeerAddress to, Bytes request, ObjLongConsumer<Bytes> response) {
    count(request, true);
    at(
        1_000_000 + random.nextLong(2_000_000),
        () -> {
          VirtualMember peer = byAddress.get(to);
          Bytes page = peer == null ? Bytes.EMPTY : peer.catalog.onMessage(now(), null, request);
          if (!page.isEmpty()) {
            count(page, false);
          }
          response.accept(page, now());
        });
  }

  private void count(Bytes body, boolean stream) {
    countByKind[body.at(KIND_AT)]++;
    bytesByKind[body.at(KIND_AT)] += body.size();
    streams += stream ? 1 : 0;
  }

  void resetCounts() {
    Arrays.fill(countByKind, 0);
    Arrays.fill(bytesByKind, 0);
    streams = 0;
  }

  long count(int kind) {
    return countByKind[kind];
  }

  long bytes(int kind) {
    return bytesByKind[kind];
  }

  long messages() {
    return Arrays.stream(countByKind).sum();
  }

  long bytes() {
    return Arrays.stream(bytesByKind).sum();
  }

  long streams() {
    return streams;
  }
}
