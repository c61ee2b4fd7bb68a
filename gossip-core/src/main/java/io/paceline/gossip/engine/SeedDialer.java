package io.paceline.gossip.engine;

import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.PushPullNode;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.serf.SerfProtocol.FormerMember;
import io.paceline.gossip.swim.StreamFailure;
import io.paceline.gossip.swim.SwimMember;
import io.paceline.gossip.swim.SwimProtocol;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Dials the addresses of seeds, and joins through them with a push/pull. A dial waits for the
 * previous one only if that dial is transferring data. The reason is that a connection that was
 * opened while the network was partitioned hangs until its timeout, and TCP's own retries back off.
 * The halves of a partition thus merge within ten seconds after it heals.
 *
 * <p>The address of a member that has failed or left may have been given to a member of another
 * cluster, and a push/pull would merge the two clusters. So the former member is first pinged by
 * its name. If it does not ack, another process is joined there only if
 *
 * <ul>
 *   <li>the seed is a host name or provider that still lists the address after the former member's
 *       record has expired from all DNS caches, or
 *   <li>the seed is an IP address, and the process there knows a member of this cluster, or is
 *       found alone twice. It is then the former member's successor under a new name. An empty
 *       push/pull is used for this check, because it gets a normal response without disclosing any
 *       member.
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
   * The redial interval for an address that responds but is not a member's, such as a load
   * balancer.
   */
  private static final Duration REVISIT = Duration.ofSeconds(60);

  /**
   * Replaces {@link #REVISIT} while the seed leads to an alive member, because the address may be a
   * second address of that member.
   */
  private static final Duration REVISIT_WITH_PEERS = Duration.ofMinutes(10);

  /** The minimum time between two dials, so that an address that two seeds list is dialed once. */
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);

  /** How long resolvers may still serve the address of a process that is gone. */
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
    /** The host has refused the connection, so no member runs there. */
    VACANCY,
    /**
     * The remote process lists only this node, so the address leads back to this node through a NAT
     * or proxy.
     */
    LOCAL,
    /**
     * The process sent an error or an unreadable response, for example because it uses a different
     * key.
     */
    REJECTION,
    /** The process was joined. */
    PEER
  }

  /** The state of the dials to one address. */
  private static final class Target {
    final PeerAddress address;

    /** Dials in progress, including push/pulls. */
    int inProgress;

    /** Whether a dial is in progress, and none has completed since the address was last idle. */
    boolean awaited;

    boolean dialed;
    long dialedNanos;
    int failures;
    Finding finding = Finding.SILENCE;

    /** Whether the address responded although no member advertises it. */
    boolean reached;

    /** The name of the process that was found alone at the address, and when it was first found. */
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
   * Creates a dialer. {@code tried} receives each dialed address and its error, which is empty if
   * the push/pull succeeded.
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
   * Returns the member that an address leads to. A peer on this host that binds all addresses is
   * reached on loopback, but advertises the same IP address as this node.
   */
  private @Nullable SwimMember memberAt(PeerAddress address) {
    SwimMember member = swim.memberAt(address);
    PeerAddress local = swim.local().address();
    return member == null && isOnThisHost(address) && address.port() != local.port()
        ? swim.memberAt(new PeerAddress(local.ip(), address.port()))
        : member;
  }

  /**
   * Returns whether the address leads to a peer at the moment, possibly through a load balancer.
   */
  boolean isPeer(long nowNanos, PeerAddress address) {
    Target target = targets.get(address);
    return isAliveMember(address)
        || (target != null && target.reached && nowNanos - target.dialedNanos < REVISIT.toNanos());
  }

  /** Returns whether an address has been dialed, but there is no result yet. */
  boolean isAwaited(PeerAddress address) {
    Target target = targets.get(address);
    return target != null && target.awaited;
  }

  /** Returns whether the last completed dial of an address has failed. */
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
   * Dials an address, unless it was dialed too recently or too many dials to it hang.
   *
   * @param isIpAddress whether the seed is an IP address, not a host name
   * @param urgent whether the seed leads to no peer at the moment
   * @param first whether only the first dial is wanted, because its response may still be on its
   *     way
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

  // ---- the address of a member that has failed or left ----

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
    if (!pinged) { // a ping for that name is already in progress, so leave it to the next dial
      target.inProgress--;
    }
  }

  private static boolean isListedSince(long nowNanos, FormerMember former) {
    return nowNanos - former.departedAtNanos() >= DNS_CACHED_MAX.toNanos();
  }

  /** Handles the member list of an inspected process. */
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
