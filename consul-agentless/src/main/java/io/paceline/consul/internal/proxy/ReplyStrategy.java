package io.paceline.consul.internal.proxy;

import io.paceline.catalog.Bytes;
import java.util.zip.CRC32C;

/**
 * Decides what a forwarded catalog or health read returns (rule A9): which list, with which index,
 * and when a blocking query ends. The methods are pure functions, which {@code
 * docs/ARCHITECTURE.md} shows as a table. As there, an outage includes the 20 s after it.
 */
final class ReplyStrategy {
  private ReplyStrategy() {}

  // 1. Which list does the client get?

  enum Reply {
    RECEIVED_AND_STORED,
    RECEIVED,
    STORED,
    STORED_AS_STALE
  }

  /**
   * Decides about a list that a server has sent.
   *
   * @param isOlder whether it has a lower index than the stored list
   * @param mayReplay whether the stored list is young enough for this client
   * @param wasOvertaken whether the stored list arrived while this request was in flight
   */
  static Reply reply(boolean isOlder, boolean isOutage, boolean mayReplay, boolean wasOvertaken) {
    // A restarted server answers from the past while it replays its log.
    if (isOlder && isOutage) {
      return mayReplay ? Reply.STORED_AS_STALE : Reply.RECEIVED;
    }
    return isOlder && wasOvertaken ? Reply.STORED : Reply.RECEIVED_AND_STORED;
  }

  enum Fallback {
    STORED_AS_STALE,
    /** A list from the watched copy and gossip, if they know the service. */
    REBUILT,
    NONE
  }

  /**
   * Decides about a read for which all servers have failed, or none has responded in time.
   *
   * @param mayReplay whether a list is stored, and is young enough for this client
   * @param mayRebuild whether no list is stored, and the client accepts one of unknown age
   */
  static Fallback fallback(boolean isOutage, boolean mayReplay, boolean mayRebuild) {
    if (mayReplay) {
      return Fallback.STORED_AS_STALE;
    }
    return isOutage && mayRebuild ? Fallback.REBUILT : Fallback.NONE;
  }

  // 2. Which index does that list have?

  /**
   * A list as the clients know it. Many notice only a higher index, so ours runs ahead of the
   * servers' while gossip changes the list. Theirs soon catches up, because it counts every write.
   *
   * @param reached the highest index that the servers seem to have reached
   */
  record Version(long index, long serversIndex, long reached, long checksum, boolean isCorrected) {
    static final Version NONE = new Version(0, 0, 0, 0, false);

    boolean isAhead() {
      return index > serversIndex;
    }

    /** Returns the same list with an index above a client's. A server may have issued that one. */
    Version above(long unknown) {
      return new Version(
          unknown + 1, serversIndex, unknown > index ? unknown : reached, checksum, isCorrected);
    }
  }

  /**
   * What is known about the list that a client is about to get.
   *
   * @param endsOutage whether it is the servers' first response after an outage
   * @param peak the highest index that a client is known to have had
   */
  record ListFacts(
      long serversIndex,
      Bytes body,
      boolean isCorrected,
      boolean isOutage,
      boolean endsOutage,
      long peak) {}

  static Version version(Version before, ListFacts list) {
    long theirs = list.serversIndex();
    boolean corrected = list.isCorrected();
    // The bodies are not compared here, because the servers list some things in random order.
    if (theirs == before.serversIndex()
        && !(corrected || before.isCorrected() || list.endsOutage())) {
      return before;
    }
    CRC32C crc = new CRC32C();
    crc.update(list.body().asByteBuffer());
    long checksum = crc.getValue();
    boolean hasLostData = list.endsOutage() && theirs < before.reached();
    if (hasLostData || !(corrected || list.isOutage() || list.endsOutage() || before.isAhead())) {
      return new Version(theirs, theirs, theirs, checksum, corrected);
    }
    boolean isSame = theirs == before.serversIndex() && checksum == before.checksum();
    long index = Math.max(before.index() + (isSame ? 0 : 1), theirs + (corrected ? 1 : 0));
    if (index == list.peak() && index > Math.max(before.index(), theirs)) {
      index++; // a client has that index for another list
    }
    return new Version(index, theirs, Math.max(before.reached(), theirs), checksum, corrected);
  }

  // 3. What happens to a blocking query? A server ends it only if its own index rises above the
  // client's. It knows nothing of gossip, and an outage may have taken its index back.

  enum Step {
    WAIT,
    /** Reads the list without blocking, and asks {@link #ends} about the response. */
    REREAD,
    /** Moves our index {@linkplain Version#above above} the client's, and then rereads. */
    OVERTAKE
  }

  /**
   * What is known about a waiting query.
   *
   * @param index the client's index
   * @param mayPredateRestart whether a client may have that index from a previous process
   * @param predatesRecovery whether that index dates from before the end of an outage
   * @param isCorrecting whether there is an outage, and gossip can correct this list
   * @param isUnverified whether gossip has changed, and no list is stored to apply the change to
   * @param isUnconfirmed whether an outage has ended since the servers last sent the list
   */
  record QueryFacts(
      long index,
      boolean mayPredateRestart,
      boolean predatesRecovery,
      boolean isCorrecting,
      boolean isUnverified,
      boolean isUnconfirmed) {}

  static Step step(Version ours, QueryFacts query) {
    if (query.isCorrecting() ? query.isUnverified() : query.isUnconfirmed() || ours.isCorrected()) {
      return Step.REREAD;
    }
    int order = Long.compareUnsigned(query.index(), ours.index());
    // Two processes can make up the same index for different lists.
    boolean isUnknown = order > 0 || (order == 0 && ours.isAhead() && query.mayPredateRestart());
    // No server gets to 2^53, and a JavaScript client could not count on from there.
    if (isUnknown && query.isCorrecting() && query.index() >>> 53 == 0) {
      return Step.OVERTAKE;
    }
    boolean hasMissedChange = order < 0 ? ours.isAhead() : order > 0 && query.predatesRecovery();
    return hasMissedChange ? Step.REREAD : Step.WAIT;
  }

  /**
   * Returns whether a response with the index {@code found} ends a query. A lower index may just
   * come from a follower that lags, so it counts only if the index is known to have gone back.
   */
  static boolean ends(long index, long found, boolean hasGoneBack) {
    return hasGoneBack ? found != index : Long.compareUnsigned(found, index) > 0;
  }

  /** Returns the index at which a server must hold a query, so that it reports its next change. */
  static long indexForServers(Version ours, long index) {
    return ours.serversIndex() < index && index <= ours.index() ? ours.serversIndex() : index;
  }
}
