package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.serf.SerfProtocol;
import io.paceline.gossip.internal.serf.SerfProtocol.FormerMember;
import io.paceline.gossip.internal.swim.StreamFailure;
import io.paceline.gossip.internal.swim.SwimMember;
import io.paceline.gossip.internal.swim.SwimProtocol;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Dials seed addresses and joins through them with a push/pull. A connection opened during a
 * network partition hangs until it times out, and TCP's own retries back off. A new dial therefore
 * waits for an earlier one only if that one is transferring data. This lets the two sides merge
 * within ten seconds of the partition healing.
 *
 * <p>After a member fails or leaves, its address may be reassigned to a member of another cluster,
 * and a push/pull would then merge the two clusters. To prevent this, the dialer first pings the
 * former member by name. If there is no ack, it joins the new process at that address only if:
 *
 * <ul>
 *   <li>the seed is a host name or provider that still lists the address after the former member's
 *       record has expired from all DNS caches, or
 *   <li>the seed is an IP address, and the process either knows a member of this cluster or has no
 *       peers on two separate checks. Such a process is taken to be the former member's replacement
 *       under a new name. The check uses an empty push/pull, which gets a normal response without
 *       revealing any of our members.
 * </ul>
 */
final class SeedDialer {
  /**
   * The backoff after a failed dial when a peer is already reachable through the seed. It doubles
   * with each failure.
   */
  private static final Duration PAUSE = SeedJoiner.REFRESH.minusSeconds(1);

  private static final int PAUSE_DOUBLINGS_MAX = 2;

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
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);

  /** How long DNS caches may keep returning a process's address after it is gone. */
  private static final Duration DNS_CACHED_MAX = Duration.ofSeconds(30);

  /**
   * How long a process must have no peers before we assume that it does not belong to another
   * cluster.
   */
  private static final Duration PAUSE_ALONE_MIN = Duration.ofSeconds(2);

  private static final int DIALS_AT_ONCE_MAX = 8;

  /** The result of the last completed dial to an address. */
  enum Finding {
    /**
     * The address has not been dialed yet or did not respond. This includes a proxy that closes the
     * connection because it has no backend.
     */
    SILENCE,
    /** The connection was refused, so no member is running at the address. */
    VACANCY,
    /**
     * The remote member list contains only this node, meaning that we dialed ourselves through a
     * NAT or proxy.
     */
    LOCAL,
    /**
     * The process sent an error or an unreadable response, for example because it uses a different
     * key.
     */
    REJECTION,
    /** The join succeeded. */
    PEER
  }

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
    Finding finding = Finding.SILENCE;

    /** Whether a join through this address succeeded even though no member advertises it. */
    boolean reached;

    /**
     * The name of the process seen at this address with no peers, and when it was first seen that
     * way.
     */
    String foundAlone = "";

    long foundAloneNanos;

    Target(PeerAddress address) {
      this.address = address;
    }
  }

  private final SerfProtocol serf;
  private final SwimProtocol swim;
  private final BiConsumer<PeerAddress, Optional<String>> tried;
  private final Map<PeerAddress, Target> targets = new HashMap<>();

  /**
   * Creates a dialer. {@code tried} is called after each dial with the address and the error, if
   * any.
   */
  SeedDialer(
      SerfProtocol serf, SwimProtocol swim, BiConsumer<PeerAddress, Optional<String>> tried) {
    this.serf = serf;
    this.swim = swim;
    this.tried = tried;
  }

  /**
   * Returns whether this is a loopback address. Such an address is cheap to dial often and cannot
   * be reassigned to another cluster.
   */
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
        || (target != null && target.reached && nowNanos - target.dialedNanos < REVISIT.toNanos());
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

  Finding finding(PeerAddress address) {
    Target target = targets.get(address);
    return target == null ? Finding.SILENCE : target.finding;
  }

  /** Removes the addresses that are no longer listed by any seed. */
  void retain(Predicate<PeerAddress> listed) {
    targets.values().removeIf(t -> t.inProgress == 0 && !listed.test(t.address));
  }

  /**
   * Dials an address, unless it was dialed too recently or has too many dials in progress.
   *
   * @param isIpAddress whether the seed is an IP address rather than a host name
   * @param urgent true if no peer is currently reachable through the seed
   * @param first true to skip this dial if another is in progress and may still get a response
   */
  void dial(
      long nowNanos, PeerAddress address, boolean isIpAddress, boolean urgent, boolean first) {
    Target target = targets.computeIfAbsent(address, Target::new);
    if (target.inProgress >= (first ? 1 : DIALS_AT_ONCE_MAX)
        || swim.isTransferring(address)
        || (target.dialed && nowNanos - target.dialedNanos < pauseNanos(target, urgent))) {
      return;
    }
    target.awaited |= target.inProgress == 0;
    target.inProgress++;
    target.dialed = true;
    target.dialedNanos = nowNanos;
    FormerMember former = serf.formerMemberAt(address);
    if (former == null || isOnThisHost(address)) {
      join(nowNanos, target);
    } else {
      verify(nowNanos, target, former, isIpAddress);
    }
  }

  private static long pauseNanos(Target target, boolean urgent) {
    if (target.reached) {
      return (urgent ? REVISIT : REVISIT_WITH_PEERS).toNanos();
    }
    int doublings = Math.min(PAUSE_DOUBLINGS_MAX, Math.max(0, target.failures - 1));
    return urgent ? PAUSE_MIN.toNanos() : PAUSE.toNanos() << doublings;
  }

  private void join(long nowNanos, Target target) {
    serf.join(nowNanos, target.address, (now, failure) -> onPushPullDone(target, failure));
  }

  // ---- addresses of former members ----

  private void verify(long nowNanos, Target target, FormerMember former, boolean isIpAddress) {
    boolean pinged =
        swim.pingFormer(
            nowNanos,
            former.name(),
            target.address,
            (result, now) -> {
              if (result.acked()) {
                swim.pushPull(
                    now, target.address, true, (then, failure) -> onPushPullDone(target, failure));
              } else if (!isIpAddress && isListedSince(now, former)) {
                join(now, target);
              } else if (isIpAddress) {
                swim.inspect(
                    target.address,
                    (state, then) -> onInspected(then, target, state.nodes()),
                    (failure, then) -> onFailed(target, failure));
              } else {
                Finding finding = result.refused() ? Finding.VACANCY : Finding.SILENCE;
                fail(target, finding, former.name() + " no longer responds at this address");
              }
            });
    // A ping to this member is already in progress, so skip this dial and let the next one retry.
    if (!pinged) {
      target.inProgress--;
    }
  }

  private static boolean isListedSince(long nowNanos, FormerMember former) {
    return nowNanos - former.departedAtNanos() >= DNS_CACHED_MAX.toNanos();
  }

  /** Decides whether to join the process at a former member's address, based on its member list. */
  private void onInspected(long nowNanos, Target target, List<PushPullNode> nodes) {
    List<String> alive =
        nodes.stream()
            .filter(node -> node.state() == SwimState.ALIVE)
            .map(PushPullNode::name)
            .toList();
    boolean alone = alive.size() == 1;
    if (!alone || !alive.get(0).equals(target.foundAlone)) {
      target.foundAlone = alone ? alive.get(0) : "";
      target.foundAloneNanos = nowNanos;
    }
    if (nodes.stream().anyMatch(node -> serf.isMemberAt(node.name(), node.address()))
        || (alone && nowNanos - target.foundAloneNanos >= PAUSE_ALONE_MIN.toNanos())) {
      join(nowNanos, target);
      return;
    }
    fail(
        target,
        Finding.REJECTION,
        alone
            ? "a process with another name has this address now"
            : "a cluster of " + alive.size() + " other members has this address now");
  }

  // ---- outcomes ----

  private void onPushPullDone(Target target, Optional<StreamFailure> failure) {
    if (failure.isPresent()) {
      onFailed(target, failure.get());
    } else if (serf.membersUp() <= 1) {
      fail(target, Finding.LOCAL, "no other member was found there");
    } else {
      finish(target, Finding.PEER, Optional.empty());
    }
  }

  private void onFailed(Target target, StreamFailure failure) {
    Finding finding =
        switch (failure.reason()) {
          case REFUSED -> Finding.VACANCY;
          case MALFORMED, TOO_LARGE -> Finding.REJECTION;
          // A timeout does not clear an earlier rejection.
          default -> target.finding == Finding.REJECTION ? Finding.REJECTION : Finding.SILENCE;
        };
    fail(target, finding, failure.text());
  }

  private void fail(Target target, Finding finding, String error) {
    finish(target, finding, Optional.of(error));
  }

  private void finish(Target target, Finding finding, Optional<String> error) {
    target.finding = finding;
    target.reached = finding == Finding.PEER && memberAt(target.address) == null;
    target.inProgress--;
    target.awaited = false;
    target.failures = error.isEmpty() ? 0 : target.failures + 1;
    tried.accept(target.address, error);
  }
}
