package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Versions;
import java.net.InetAddress;
import java.util.Arrays;

/** Limits on how much state remote nodes can create, and sanity checks for their messages. */
final class SwimLimits {
  /** The maximum size of a member's encoded tags, as in memberlist. */
  static final int MAX_META_BYTES = 512;

  /**
   * The maximum number of queued SWIM broadcasts, as a multiple of the member limit. If it is
   * exceeded, the most transmitted broadcasts are dropped.
   */
  static final int MAX_BROADCASTS_PER_MEMBER = 2;

  /**
   * The maximum number of new members verified per second when the node has no gossip key; see
   * {@link UnverifiedMembers}.
   */
  static final int UNVERIFIED_MEMBERS_PER_SECOND = 200;

  /** The maximum number of unverified members that are pinged concurrently. */
  static final int MAX_UNVERIFIED_MEMBERS = 4_096;

  /**
   * The maximum number of unverified members per second that are also pinged indirectly and over
   * TCP.
   */
  static final int UNVERIFIED_FALLBACKS_PER_SECOND = 16;

  /**
   * The maximum number of peer-verified new members to accept per second when gossip is
   * unauthenticated.
   */
  static final int FORWARDED_MEMBERS_PER_SECOND = 16;

  /** The largest cluster size at which all members may contact the same peer at once (rule M14). */
  static final int MAX_SMALL_CLUSTER_SIZE = 128;

  /** The maximum number of gossip rounds per interval. On a LAN, this amounts to 340 kB/s. */
  static final int MAX_GOSSIP_ROUNDS = 16;

  /** The maximum number of concurrent indirect pings sent on behalf of peers. */
  static final int MAX_INDIRECT_PINGS = 1_024;

  /**
   * The per-second limit on indirect pings for which the requester or the target is not a member.
   */
  static final int NON_MEMBER_INDIRECT_PINGS_PER_SECOND = 16;

  /**
   * The maximum number of incoming crash watches. A member normally has three, but may have more
   * while other members are joining.
   */
  static final int MAX_WATCHES = 32;

  /** The maximum number of checks per second that peers' crash reports may trigger. */
  static final int CRASH_CHECKS_PER_SECOND = 32;

  /**
   * The maximum burst of crash checks. Bursts occur when a host or rack with many members fails.
   */
  static final int CRASH_CHECKS_BURST = 256;

  /**
   * The highest incarnation that a member may claim. Two more increments would overflow the counter
   * in Go implementations.
   */
  static final long MAX_INCARNATION = 0xffff_fffeL;

  /**
   * The highest incarnation at which a peer's suspicion is accepted. It is one below {@link
   * #MAX_INCARNATION}, so that a Go member can refute every accepted suspicion without wrapping
   * around. The local incarnation never exceeds this value.
   */
  static final long MAX_ACCUSED_INCARNATION = MAX_INCARNATION - 1;

  private static final byte[] BROADCAST = {-1, -1, -1, -1};

  private SwimLimits() {}

  /** Returns whether a name is 1 to 255 bytes of UTF-8 without control characters. */
  static boolean isName(String name) {
    // Malformed UTF-8 decodes to U+FFFD, so reject that character too.
    return Names.isValid(name) && name.indexOf(0xfffd) < 0;
  }

  /**
   * Returns whether an incarnation is in the upper half of the valid range. See {@link
   * IncarnationChecks}.
   */
  static boolean isInUpperHalf(long incarnation) {
    return incarnation > MAX_INCARNATION / 2;
  }

  /**
   * Returns whether an alive message passes the sanity checks required to store it in the member
   * table.
   */
  static boolean isPlausible(Alive alive, Versions ours) {
    return alive.incarnation() >= 1
        && alive.incarnation() <= MAX_INCARNATION
        && alive.meta().size() <= MAX_META_BYTES
        && isCompatible(alive.versions(), ours)
        && isHost(alive.address().ip())
        && isName(alive.node());
  }

  /**
   * Returns whether an address could be a unicast address. This stops peers from tricking this node
   * into sending to many hosts at once.
   */
  static boolean isHost(InetAddress ip) {
    return !ip.isAnyLocalAddress()
        && !ip.isMulticastAddress()
        && !Arrays.equals(ip.getAddress(), BROADCAST);
  }

  /**
   * Returns whether each side speaks a version that the other understands, both for the memberlist
   * protocol and for the layer above it.
   */
  static boolean isCompatible(Versions theirs, Versions ours) {
    return theirs.protocolMin() >= 1
        && within(theirs.protocolMin(), theirs.protocolMax(), ours.protocolCurrent())
        && within(ours.protocolMin(), ours.protocolMax(), theirs.protocolCurrent())
        && within(theirs.delegateMin(), theirs.delegateMax(), ours.delegateCurrent())
        && within(ours.delegateMin(), ours.delegateMax(), theirs.delegateCurrent());
  }

  private static boolean within(int min, int max, int value) {
    return min <= value && value <= max;
  }
}
