package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SwimState;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which process keeps the local member's name when another process also claims it (Serf:
 * the name conflict vote). If both are Paceline members, names are compared case-insensitively.
 * Resolution takes up to three steps:
 *
 * <ol>
 *   <li>Ping the other process. If it does not ack, the claim is left over from an earlier run of
 *       this node and is overridden with a higher incarnation.
 *   <li>Ask a few members which address they have for the name. If they all agree, the process at
 *       that address wins. This step uses an empty push/pull rather than Serf's conflict query,
 *       because every implementation answers a push/pull even from a non-member, and the losing
 *       process is usually not a member.
 *   <li>If the members disagree or there are none, the process that started first wins. The other
 *       process reports its uptime in its ack.
 * </ol>
 *
 * <p>The two processes decide independently, based on different responses, so both could conclude
 * that they have lost if the members disagree. To guard against this, the process with the lower
 * address waits and pings the other again before giving up. If both conclude that they have won,
 * the next alive message starts another round.
 *
 * <p>A Serf agent exits if no member responds to its own vote, so the local member always wins
 * against a Serf agent when there are no other members.
 */
final class LocalNameConflict {
  static final int MAX_MEMBERS_TO_ASK = 5;

  /** The vote timeout. Members that don't respond in time are treated as not knowing the name. */
  private static final long VOTE_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  /**
   * The minimum delay between votes. Prevents a non-member from tricking this node into opening
   * many streams.
   */
  private static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long SECOND_PING_NANOS = Duration.ofSeconds(3).toNanos();

  /** If two processes started within this time of each other, their addresses break the tie. */
  private static final long SAME_START_MILLIS = 1_000;

  private static final Logger log = LoggerFactory.getLogger(LocalNameConflict.class);

  private final RepeatFilter warnedAbout = new RepeatFilter();
  private final SwimContext context;
  private final LocalMember local;
  private final AddressChallenges challenges;
  private final OutgoingStreams streams;

  private @Nullable Vote current;
  private DeadlineQueue.@Nullable Timer pause;

  /** Tallies the responses to a single vote. */
  private static final class Vote {
    final String otherName;
    final PeerAddress other;
    final boolean startedFirst;
    int expected;
    int forUs;
    int forOther;
    boolean decided;

    /**
     * Starts a vote.
     *
     * @param claim the other process's alive message
     * @param startedFirst whether the local process started first
     */
    Vote(Alive claim, boolean startedFirst) {
      this.otherName = claim.node();
      this.other = claim.address();
      this.startedFirst = startedFirst;
    }

    boolean isWon() {
      return isUndecided() ? startedFirst : forUs > 0;
    }

    /**
     * Returns whether the vote is inconclusive, because the responders disagree or don't know
     * either process.
     */
    private boolean isUndecided() {
      return (forUs > 0) == (forOther > 0);
    }
  }

  LocalNameConflict(
      SwimContext context,
      LocalMember local,
      AddressChallenges challenges,
      OutgoingStreams streams) {
    this.context = context;
    this.local = local;
    this.challenges = challenges;
    this.streams = streams;
  }

  /** Handles an alive message that has the local member's name but a different address. */
  void onClaim(long nowNanos, Alive claim) {
    boolean paused = pause != null && pause.isPending();
    if (current == null && !paused && !local.isLeaving()) {
      ping(
          nowNanos,
          claim.node(),
          claim.address(),
          (ack, now) -> {
            if (ack.isEmpty()) {
              local.raiseIncarnationAbove(claim.incarnation());
            } else {
              askMembers(now, claim, ack.get());
            }
          });
    }
  }

  /**
   * Pings the other process. Returns false without sending anything if too many pings are in
   * progress.
   */
  private boolean ping(
      long nowNanos, String name, PeerAddress other, ObjLongConsumer<Optional<Ack>> outcome) {
    long waitNanos = context.config.probe().interval().toNanos();
    return challenges.begin(nowNanos, name, other, true, waitNanos, outcome);
  }

  private void askMembers(long nowNanos, Alive claim, Ack ack) {
    PeerAddress other = claim.address();
    context.counters.increment(SwimCounter.CONFLICTS);
    Vote vote = new Vote(claim, startedFirst(nowNanos, other, ack.uptimeMillis()));
    current = vote;
    List<SwimMember> members =
        context.table.random(
            MAX_MEMBERS_TO_ASK,
            m ->
                m.state() == SwimState.ALIVE
                    && !context.isLocal(m.name())
                    && !m.address().equals(other));
    vote.expected = members.size();
    if (members.isEmpty()) {
      decide(nowNanos, vote);
      return;
    }
    for (SwimMember member : members) {
      streams.request(
          member.address(),
          PushPullExchange.INSPECTION,
          PushPull.class,
          (state, now) -> count(now, vote, state.nodes()),
          (_, now) -> count(now, vote, List.of()));
    }
    context.timers.at(nowNanos + VOTE_TIMEOUT_NANOS, now -> decide(now, vote));
  }

  private boolean startedFirst(long nowNanos, PeerAddress other, long uptimeMillis) {
    // No uptime means that the other process is a Serf agent; see the class Javadoc.
    if (uptimeMillis == 0) {
      return true;
    }
    long lead = local.uptimeMillis(nowNanos) - uptimeMillis;
    return Math.abs(lead) < SAME_START_MILLIS ? hasLowerAddress(other) : lead > 0;
  }

  /** Returns whether the local address sorts before {@code other}. */
  private boolean hasLowerAddress(PeerAddress other) {
    PeerAddress ours = context.localAddress();
    int order = Arrays.compareUnsigned(ours.ip().getAddress(), other.ip().getAddress());
    return order == 0 ? ours.port() < other.port() : order < 0;
  }

  private void count(long nowNanos, Vote vote, List<PushPullNode> nodes) {
    boolean hasUs = lists(nodes, context.localName, context.localAddress());
    boolean hasOther = lists(nodes, vote.otherName, vote.other);
    // Count the vote only if it lists exactly one of the two processes. A Serf agent lists both if
    // their names differ in case.
    if (hasUs != hasOther) {
      vote.forUs += hasUs ? 1 : 0;
      vote.forOther += hasOther ? 1 : 0;
    }
    if (--vote.expected == 0) {
      decide(nowNanos, vote);
    }
  }

  private static boolean lists(List<PushPullNode> nodes, String name, PeerAddress address) {
    return nodes.stream()
        .anyMatch(n -> n.name().equals(name) && n.address().equals(address) && n.state().isUp());
  }

  private void decide(long nowNanos, Vote vote) {
    if (vote.decided) {
      // All responses arrived before the timeout, so the vote is already decided.
      return;
    }
    vote.decided = true;
    if (vote.isWon()) {
      keepName(nowNanos, vote);
    } else if (hasLowerAddress(vote.other)) {
      context.timers.at(nowNanos + SECOND_PING_NANOS, now -> pingAgain(now, vote));
    } else {
      giveUpName(nowNanos, vote);
    }
  }

  private void keepName(long nowNanos, Vote vote) {
    if (warnedAbout.isNew(vote.other, nowNanos)) {
      log.warn(
          "the process at {} also has the name \"{}\"; this node keeps the name because {}; give that process another name",
          vote.other,
          vote.otherName,
          vote.isUndecided()
              ? "that process is not known to be older"
              : "the other members have this node's address for that name");
    }
    end(nowNanos);
  }

  private void end(long nowNanos) {
    current = null;
    pause = context.timers.at(nowNanos + PAUSE_NANOS, _ -> {});
  }

  private void pingAgain(long nowNanos, Vote vote) {
    boolean pinged =
        ping(
            nowNanos,
            vote.otherName,
            vote.other,
            (ack, now) -> {
              if (ack.isEmpty()) {
                end(now);
              } else {
                giveUpName(now, vote);
              }
            });
    if (!pinged) {
      end(nowNanos);
    }
  }

  /** Gives up the name. {@link #current} stays set, so that later claims are ignored. */
  private void giveUpName(long nowNanos, Vote vote) {
    context.delegate.onNameLost(nowNanos, vote.other);
  }
}
