package io.paceline.gossip.internal.engine;

import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.serf.SerfProtocol;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.StreamFailure;
import io.paceline.gossip.internal.swim.SwimMember;
import io.paceline.gossip.internal.swim.SwimProtocol;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Dials seed addresses and joins through them with a push/pull. A connection opened during a
 * network partition hangs until it times out, and TCP's own retries back off. A new dial therefore
 * waits for an earlier one only if that one is transferring data. This lets the two sides merge
 * within ten seconds of the partition healing.
 *
 * <p>Whoever accepts this node's key and label at a seed's address belongs to its cluster (rule
 * M12).
 */
final class SeedDialer {
  /**
   * The backoff after a failed dial when a peer is already reachable through the seed. It doubles
   * with each failure.
   */
  private static final Duration PAUSE = SeedJoiner.REFRESH.minusSeconds(1);

  private static final int MAX_PAUSE_DOUBLINGS = 2;

  /**
   * The redial interval for an address that responds but is not advertised by any member, such as a
   * load balancer.
   */
  private static final Duration REVISIT = Duration.ofSeconds(60);

  /**
   * Used instead of {@link #REVISIT} while an alive member is reachable through the seed, because
   * the address may just be another route to that member.
   */
  private static final Duration REVISIT_WITH_PEERS = Duration.ofMinutes(10);

  /**
   * The minimum time between dials to the same address. Prevents duplicate dials when two seeds
   * share an address.
   */
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  private static final int MAX_CONCURRENT_DIALS = 8;

  /**
   * Orders failed addresses by how much they tell an operator. The address breaks a tie, so that
   * the diagnosis does not change with every retry.
   */
  private static final Comparator<Target> MOST_TELLING_FIRST =
      Comparator.<Target, Boolean>comparing(target -> !target.rejects)
          .thenComparing(target -> !target.leftAlone)
          .thenComparing(target -> target.refused)
          .thenComparing(target -> target.address.toString());

  /** The dial state for a single address. */
  private static final class Target {
    final PeerAddress address;

    /** Dials in progress, including push/pulls. */
    int inProgress;

    /**
     * Whether we are still waiting for the first result from the current group of overlapping
     * dials.
     */
    boolean awaited;

    boolean dialed;
    long dialedNanos;
    int failures;

    /**
     * Whether the process there sent an error or an unreadable response, for example because it
     * uses a different key. A closed connection does not count, because a proxy without a backend
     * closes connections too.
     */
    boolean rejects;

    /** Whether a join through this address succeeded even though no member advertises it. */
    boolean reached;

    /** Whether the process there responded to the last dial, but left this node without a peer. */
    boolean leftAlone;

    /** Whether the last dial was refused, because no process listens there. */
    boolean refused;

    /** Why the last dial failed. While the process rejects this node, it is that rejection. */
    Optional<String> error = Optional.empty();

    Target(PeerAddress address) {
      this.address = address;
    }
  }

  private final SerfProtocol serf;
  private final SwimProtocol swim;
  private final OptionalInt takenPort;
  private final boolean hasKey;
  private final BiConsumer<PeerAddress, Optional<String>> tried;
  private final Map<PeerAddress, Target> targets = new LinkedHashMap<>();

  /**
   * Creates a dialer. {@code tried} is called after each dial with the address and the error, if
   * any. It is also called without an error when a member turns up at an address that had failed.
   *
   * @param takenPort see {@link EngineConfig#takenPort}
   */
  SeedDialer(
      SerfProtocol serf,
      SwimProtocol swim,
      OptionalInt takenPort,
      boolean hasKey,
      BiConsumer<PeerAddress, Optional<String>> tried) {
    this.serf = serf;
    this.swim = swim;
    this.takenPort = takenPort;
    this.hasKey = hasKey;
    this.tried = tried;
  }

  /** Returns whether this is a loopback address. Such an address is cheap to dial often. */
  static boolean isOnThisHost(PeerAddress address) {
    return address.ip().isLoopbackAddress();
  }

  /** Returns whether the address belongs to an alive or suspect member. */
  boolean isAliveMember(PeerAddress address) {
    SwimMember member = memberAt(address);
    return member != null && member.state().isUp();
  }

  /**
   * Returns the member reachable at an address. A loopback address also matches a member that
   * advertises this node's IP address with that port, as a wildcard-bound peer on this host would.
   */
  private @Nullable SwimMember memberAt(PeerAddress address) {
    SwimMember member = swim.memberAt(address);
    PeerAddress local = swim.local().address();
    return member == null && isOnThisHost(address) && address.port() != local.port()
        ? swim.memberAt(new PeerAddress(local.ip(), address.port()))
        : member;
  }

  /**
   * Returns whether a peer is currently reachable at the address, possibly through a load balancer.
   */
  boolean isPeer(long nowNanos, PeerAddress address) {
    Target target = targets.get(address);
    return isAliveMember(address)
        || (target != null
            && leadsToPeer(target)
            && nowNanos - target.dialedNanos < REVISIT.toNanos());
  }

  private boolean leadsToPeer(Target target) {
    return target.reached && hasPeer();
  }

  /**
   * Returns whether another member is up. A member that advertises this node's own address does not
   * count.
   */
  boolean hasPeer() {
    InetSocketAddress local = serf.localMember().address();
    // The count answers for any real cluster, without building its member list.
    return serf.membersUp() > 2
        || serf.members().stream()
            .anyMatch(member -> member.status().isUp() && !member.address().equals(local));
  }

  /** Returns whether the process at the address responds, but left this node without a peer. */
  boolean leftAlone(PeerAddress address) {
    Target target = targets.get(address);
    return target != null && target.leftAlone;
  }

  /** Returns whether a dial to the address is still awaiting a result. */
  boolean isAwaited(PeerAddress address) {
    Target target = targets.get(address);
    return target != null && target.awaited;
  }

  /** Returns whether the last completed dial to the address failed. */
  boolean hasFailed(PeerAddress address) {
    Target target = targets.get(address);
    return target != null && target.failures > 0;
  }

  /** Returns whether the process at the address rejects this node. */
  boolean rejects(PeerAddress address) {
    Target target = targets.get(address);
    return target != null && target.rejects;
  }

  /** Describes the most telling failure among the last dials to these addresses, if any failed. */
  Optional<String> mostTellingFailure(List<PeerAddress> addresses) {
    return addresses.stream()
        .flatMap(address -> Stream.ofNullable(targets.get(address)))
        .filter(target -> target.error.isPresent())
        .min(MOST_TELLING_FIRST)
        .map(
            t -> "could not join " + t.address + ": " + DisplayText.excerpt(t.error.orElseThrow()));
  }

  /** Removes the addresses that are no longer listed by any seed. */
  void retain(Predicate<PeerAddress> listed) {
    targets.values().removeIf(t -> t.inProgress == 0 && !listed.test(t.address));
  }

  /**
   * Dials an address, unless it was dialed too recently or has too many dials in progress.
   *
   * @param urgent true if no peer is currently reachable through the seed
   * @param first true to skip this dial if another is in progress and may still get a response
   */
  void dial(long nowNanos, PeerAddress address, boolean urgent, boolean first) {
    Target target = targets.computeIfAbsent(address, Target::new);
    if (target.inProgress >= (first ? 1 : MAX_CONCURRENT_DIALS)
        || swim.isTransferring(address)
        || (target.dialed && nowNanos - target.dialedNanos < pauseNanos(target, urgent))) {
      return;
    }
    target.awaited |= target.inProgress == 0;
    open(nowNanos, target);
  }

  /** Dials an address without regard to its backoff, unless a result is already awaited. */
  void dialNow(long nowNanos, PeerAddress address) {
    Target target = targets.computeIfAbsent(address, Target::new);
    if (!target.awaited) {
      target.awaited = true;
      open(nowNanos, target);
    }
  }

  private void open(long nowNanos, Target target) {
    target.inProgress++;
    target.dialed = true;
    target.dialedNanos = nowNanos;
    serf.join(
        nowNanos, target.address, (_, failure, listed) -> onPushPullDone(target, failure, listed));
  }

  private long pauseNanos(Target target, boolean urgent) {
    if (leadsToPeer(target)) {
      return (urgent ? REVISIT : REVISIT_WITH_PEERS).toNanos();
    }
    int doublings = Math.clamp(target.failures - 1, 0, MAX_PAUSE_DOUBLINGS);
    return urgent ? MIN_PAUSE.toNanos() : PAUSE.toNanos() << doublings;
  }

  private void onPushPullDone(
      Target target, Optional<StreamFailure> failure, List<PushPullNode> listed) {
    target.inProgress--;
    target.awaited = false;
    // A dial can hang for so long that the member has dialed us in the meantime.
    record(target, isAliveMember(target.address) ? Optional.empty() : failure, listed);
  }

  /**
   * Clears the failures of the addresses at which a member is now alive. Such an address is not
   * dialed again, so its last error would otherwise be reported indefinitely. If a dial is in
   * progress, its end does the same.
   */
  void clearFailuresOfMembers() {
    List<Target> recovered =
        targets.values().stream()
            .filter(t -> t.failures > 0 && t.inProgress == 0 && isAliveMember(t.address))
            .toList();
    recovered.forEach(target -> record(target, Optional.empty(), List.of()));
  }

  private void record(Target target, Optional<StreamFailure> failure, List<PushPullNode> listed) {
    target.leftAlone = failure.isEmpty() && !hasPeer();
    Optional<String> error =
        target.leftAlone
            ? Optional.of(whyAlone(target, listed))
            : failure.map(cause -> explain(target.address, cause));
    Optional<CloseReason> reason = failure.map(StreamFailure::reason);
    boolean rejected = reason.filter(SeedDialer::isRejection).isPresent();
    target.refused = reason.equals(Optional.of(CloseReason.REFUSED));
    // A timeout does not clear an earlier rejection, which needs an operator.
    boolean stillRejects = target.rejects && failure.isPresent() && !rejected && !target.refused;
    if (!stillRejects) {
      target.rejects = rejected;
      target.error = error;
    }
    target.reached = error.isEmpty() && memberAt(target.address) == null;
    target.failures = error.isEmpty() ? 0 : target.failures + 1;
    tried.accept(target.address, error);
  }

  /** Adds the likely cause and the remedy to a failure whose own text gives neither. */
  private String explain(PeerAddress address, StreamFailure failure) {
    return switch (failure.reason()) {
      case REFUSED -> failure.text() + "; start that member, or correct the address";
      case CONNECT_FAILED -> "connection failed; check that host, and the firewalls for TCP";
      // The connection was accepted, which the operating system does even for a stopped process.
      case TIMED_OUT ->
          "it does not respond; its process may be paused or at a breakpoint"
              + (hasTakenOurPort(address)
                  ? "; if that is no member, choose another port in 'join'"
                  : "");
      case MALFORMED ->
          (hasTakenOurPort(address) || !hasKey) && !failure.isFromPeer()
              ? portConflict(address)
              : failure.text();
      case CLOSED_BY_PEER, IO_ERROR ->
          hasTakenOurPort(address)
              ? portConflict(address)
              : "it closed the connection; check that it is a member, and that its 'allow' has this host";
      default -> failure.text();
    };
  }

  private boolean hasTakenOurPort(PeerAddress address) {
    return takenPort.equals(OptionalInt.of(address.port()))
        && (isOnThisHost(address) || address.ip().equals(swim.local().address().ip()));
  }

  /**
   * Names both causes, because Docker Swarm responds like a member with an unknown key. A member
   * whose seeds are all on loopback listens on their port, so it needs no 'bind'.
   */
  private static String portConflict(PeerAddress address) {
    String options = isOnThisHost(address) ? "'join', such as localhost:7950" : "'bind' and 'join'";
    return "another program has this port, or a member whose key this one lacks; set that key, or choose another port in %s (Docker Swarm also uses 7946)"
        .formatted(options);
  }

  private String whyAlone(Target target, List<PushPullNode> listed) {
    List<PushPullNode> others =
        listed.stream()
            .filter(node -> node.state().isUp() && !node.name().equals(swim.local().name()))
            .toList();
    if (others.isEmpty()) {
      // The address leads back to this node, through a NAT or proxy.
      return "no other member was found there";
    }
    if (others.stream().anyMatch(node -> node.address().equals(target.address))) {
      return "it responds, but has not acked a ping yet";
    }
    return "it responds, but member %s advertises %s, where it has not acked a ping; if that address is wrong, set 'advertise' on that member"
        .formatted(others.getFirst().name(), others.getFirst().address());
  }

  private static boolean isRejection(CloseReason reason) {
    return reason == CloseReason.MALFORMED || reason == CloseReason.TOO_LARGE;
  }
}
