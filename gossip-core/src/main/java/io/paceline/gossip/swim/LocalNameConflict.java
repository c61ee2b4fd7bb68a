package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Ack;
import io.paceline.gossip.message.Message.Alive;
import io.paceline.gossip.message.Message.PushPull;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.PushPullNode;
import io.paceline.gossip.message.SwimState;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which process keeps the local member's name if another process claims it too (Serf: the
 * name conflict vote). Between two Paceline members, names are compared case-insensitively. The
 * decision takes up to three steps:
 *
 * <ol>
 *   <li>The other process is pinged. If it does not ack, it was an earlier run of this process, and
 *       a higher incarnation overrides what the members still know of it.
 *   <li>A few members are asked which address they have for the name. If they all agree, the
 *       process at that address keeps the name. The question is an empty push/pull instead of
 *       Serf's query, because every kind of member responds to that, even if the sender is not a
 *       member. The losing process is usually not a member.
 *   <li>If the members disagree, or there are none, the process that started first keeps the name.
 *       An ack tells how long the other process has been running.
 * </ol>
 *
 * <p>The two processes decide independently, from different responses. If the members disagree,
 * each process could conclude that it has lost. So the one with the lower address does not give up
 * at once, but waits and pings the other one again. If each concludes that it has won, the next
 * alive message starts another round.
 *
 * <p>A Serf agent exits if no member responds to its own vote. So if there is no other member, the
 * local member keeps its name against a Serf agent.
 */
final class LocalNameConflict {
  static final int MEMBERS_ASKED_MAX = 5;

  /**
   * The vote's timeout. A member that has not responded by then is treated as having no address for
   * the name.
   */
  private static final long VOTE_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  /**
   * The pause between two rounds. It keeps a non-member from making this node open many streams.
   */
  private static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long SECOND_PING_NANOS = Duration.ofSeconds(3).toNanos();

  /** If two processes started within this time of each other, their addresses break the tie. */
  private static final long SAME_START_MILLIS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(LocalNameConflict.class);

  private final SwimCore core;
  private final LocalMember local;
  private final AddressChallenges challenges;
  private final OutgoingStreams streams;

  private @Nullable Round round;
  private DeadlineQueue.@Nullable Timer pause;

  /** The members' responses in one vote. */
  private static final class Round {
    final String otherName;
    final PeerAddress other;
    final boolean first;
    int expected;
    int forUs;
    int forOther;
    boolean decided;

    /**
     * Starts a vote.
     *
     * @param claim the alive message of the other process
     * @param first whether the local process started first
     */
    Round(Alive claim, boolean first) {
      this.otherName = claim.node();
      this.other = claim.address();
      this.first = first;
    }

    boolean isWon() {
      return isUndecided() ? first : forUs > 0;
    }

    /**
     * Returns whether the members that responded disagree, or none of them knows either process.
     */
    private boolean isUndecided() {
      return (forUs > 0) == (forOther > 0);
    }
  }

  LocalNameConflict(
      SwimCore core, LocalMember local, AddressChallenges challenges, OutgoingStreams streams) {
    this.core = core;
    this.local = local;
    this.challenges = challenges;
    this.streams = streams;
  }

  /** Handles an alive message that places the local member's name at another address. */
  void onClaim(long nowNanos, Alive claim) {
    boolean paused = pause != null && pause.isPending();
    if (round == null && !paused && !local.isLeaving()) {
      ping(
          nowNanos,
          claim.node(),
          claim.address(),
          (result, now) -> {
            Ack ack = result.ack();
            if (ack == null) {
              local.raiseIncarnationAbove(claim.incarnation());
            } else {
              askMembers(now, claim, ack);
            }
          });
    }
  }

  /**
   * Pings the other process. Returns false if nothing was done, because too many pings are in
   * progress.
   */
  private boolean ping(
      long nowNanos, String name, PeerAddress other, ObjLongConsumer<PingResult> outcome) {
    long waitNanos = core.config.probe().interval().toNanos();
    return challenges.begin(nowNanos, name, other, true, waitNanos, outcome);
  }

  private void askMembers(long nowNanos, Alive claim, Ack ack) {
    PeerAddress other = claim.address();
    core.counters.increment(SwimCounter.CONFLICTS);
    Round vote = new Round(claim, isFirst(nowNanos, other, ack.uptimeMillis()));
    round = vote;
    List<SwimMember> members =
        core.table.random(
            MEMBERS_ASKED_MAX,
            m ->
                m.state() == SwimState.ALIVE
                    && !core.isLocal(m.name())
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
          (failure, now) -> count(now, vote, List.of()));
    }
    core.timers.at(nowNanos + VOTE_TIMEOUT_NANOS, now -> decide(now, vote));
  }

  private boolean isFirst(long nowNanos, PeerAddress other, long uptimeMillis) {
    if (uptimeMillis == 0) { // the other process is a Serf agent; see the class comment
      return true;
    }
    long lead = local.uptimeMillis(nowNanos) - uptimeMillis;
    return Math.abs(lead) < SAME_START_MILLIS ? isLower(other) : lead > 0;
  }

  /** Returns whether the local address comes before the other one. */
  private boolean isLower(PeerAddress other) {
    PeerAddress ours = core.localAddress();
    int order = Arrays.compareUnsigned(ours.ip().getAddress(), other.ip().getAddress());
    return order == 0 ? ours.port() < other.port() : order < 0;
  }

  private void count(long nowNanos, Round vote, List<PushPullNode> nodes) {
    boolean hasUs = shows(nodes, core.localName, core.localAddress());
    boolean hasOther = shows(nodes, vote.otherName, vote.other);
    if (hasUs != hasOther) { // a Serf agent lists both spellings of a name, and so has no vote
      vote.forUs += hasUs ? 1 : 0;
      vote.forOther += hasOther ? 1 : 0;
    }
    if (--vote.expected == 0) {
      decide(nowNanos, vote);
    }
  }

  private static boolean shows(List<PushPullNode> nodes, String name, PeerAddress address) {
    return nodes.stream()
        .anyMatch(n -> n.name().equals(name) && n.address().equals(address) && n.state().isUp());
  }

  private void decide(long nowNanos, Round vote) {
    if (vote.decided) {
      return; // already decided by the last response, before the timeout
    }
    vote.decided = true;
    if (vote.isWon()) {
      keep(nowNanos, vote);
    } else if (isLower(vote.other)) {
      core.timers.at(nowNanos + SECOND_PING_NANOS, now -> pingAgain(now, vote));
    } else {
      giveUp(nowNanos, vote);
    }
  }

  private void keep(long nowNanos, Round vote) {
    LOG.warn(
        "the process at {} also has the name \"{}\"; this node keeps the name because {}",
        vote.other,
        vote.otherName,
        vote.isUndecided()
            ? "that process is not known to be older"
            : "the other members have this node's address for that name");
    end(nowNanos);
  }

  private void end(long nowNanos) {
    round = null;
    pause = core.timers.at(nowNanos + PAUSE_NANOS, now -> {});
  }

  private void pingAgain(long nowNanos, Round vote) {
    boolean pinged =
        ping(
            nowNanos,
            vote.otherName,
            vote.other,
            (result, now) -> {
              if (!result.acked()) {
                end(now);
              } else {
                giveUp(now, vote);
              }
            });
    if (!pinged) {
      end(nowNanos);
    }
  }

  /** Gives up the name. {@link #round} stays set, so that later claims are ignored. */
  private void giveUp(long nowNanos, Round vote) {
    core.delegate.onNameLost(nowNanos, vote.other);
  }
}
