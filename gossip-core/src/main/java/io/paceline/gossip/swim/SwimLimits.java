package io.paceline.gossip.swim;

import io.paceline.common.validation.Names;
import io.paceline.gossip.message.Message.Alive;
import io.paceline.gossip.message.Versions;
import java.net.InetAddress;
import java.util.Arrays;

/** Limits on the state that remote parties can create, and plausibility checks for their claims. */
final class SwimLimits {
  /** The size limit of a member's encoded tags, as in memberlist. */
  static final int META_BYTES_MAX = 512;

  /**
   * The maximum number of queued SWIM broadcasts, as a multiple of the member limit. If it is
   * exceeded, the most transmitted broadcasts are dropped.
   */
  static final int BROADCASTS_PER_MEMBER_MAX = 2;

  /** How many new names a node without a key verifies per second; see {@link UnverifiedMembers}. */
  static final int UNVERIFIED_MEMBERS_PER_SECOND = 200;

  /** The maximum number of unverified members that are pinged concurrently. */
  static final int UNVERIFIED_MEMBERS_MAX = 4_096;

  /**
   * The maximum number of unverified members per second that are also pinged indirectly and over
   * TCP.
   */
  static final int UNVERIFIED_FALLBACKS_PER_SECOND = 16;

  /**
   * The maximum number of new names per second that an unauthenticated node accepts because a peer
   * has verified them.
   */
  static final int FORWARDED_MEMBERS_PER_SECOND = 16;

  /** The largest cluster size at which all members may contact the same peer at once (rule M14). */
  static final int SMALL_CLUSTER_MAX = 128;

  /** The maximum number of gossip rounds per interval. On a LAN, this amounts to 340 kB/s. */
  static final int GOSSIP_ROUNDS_MAX = 16;

  /** The limit on concurrent indirect pings on behalf of peers. */
  static final int INDIRECT_PINGS_MAX = 1_024;

  /** The limit on indirect pings per second whose requester or target is not a member. */
  static final int NON_MEMBER_INDIRECT_PINGS_PER_SECOND = 16;

  /**
   * The maximum number of watches that peers may hold on the local member. There are usually three,
   * and more while members join.
   */
  static final int WATCHES_MAX = 32;

  /** The maximum number of checks per second that peers' crash reports may trigger. */
  static final int CRASH_CHECKS_PER_SECOND = 32;

  /** How many crash checks may start at once, as when a host or a rack with many members fails. */
  static final int CRASH_CHECKS_BURST = 256;

  /** The highest incarnation that a member may claim. Go peers wrap around two steps later. */
  static final long INCARNATION_MAX = 0xffff_fffeL;

  /**
   * The highest incarnation at which a peer's suspicion is accepted. It is one below {@link
   * #INCARNATION_MAX}, so that a Go member can refute every accepted suspicion without wrapping
   * around. The local incarnation never exceeds this value.
   */
  static final long ACCUSED_INCARNATION_MAX = INCARNATION_MAX - 1;

  private static final byte[] BROADCAST = {-1, -1, -1, -1};

  private SwimLimits() {}

  /** Returns whether a name is 1 to 255 bytes of UTF-8 without control characters. */
  static boolean isName(String name) {
    return Names.isValid(name) && name.indexOf(0xfffd) < 0; // U+FFFD replaces malformed UTF-8
  }

  /** See {@link IncarnationChecks}. */
  static boolean isInUpperHalf(long incarnation) {
    return incarnation > INCARNATION_MAX / 2;
  }

  /** Returns whether an alive message is valid enough to be stored in the member table. */
  static boolean isPlausible(Alive alive, Versions ours) {
    return alive.incarnation() >= 1
        && alive.incarnation() <= INCARNATION_MAX
        && alive.meta().size() <= META_BYTES_MAX
        && isCompatible(alive.versions(), ours)
        && isHost(alive.address().ip())
        && isName(alive.node());
  }

  /**
   * Returns whether an address can be unicast. A peer must not make this node send to many hosts at
   * once.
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
