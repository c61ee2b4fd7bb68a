package io.paceline.gossip.replication;

import java.util.List;

/**
 * The messages of the catalog. All but {@link Fetch} are one-way: a response is a separate message.
 */
sealed interface CatalogMessage {

  /** Returns the sender's name, or an empty string if the message does not include it. */
  default String sender() {
    return "";
  }

  /**
   * Checksums (folds) of the sender's visible logs, one for each part of a range. For a part that
   * differs, the receiver responds with a {@link Summary}, or with a digest of that part if it has
   * many logs.
   *
   * @param asks whether the receiver must respond even if nothing differs. It is set if the sender
   *     is catching up, or needs to know which state of its own log the receiver has
   */
  record Digest(String sender, HashRange range, List<Long> folds, boolean asks)
      implements CatalogMessage {}

  /**
   * The states of the sender's copies of some logs.
   *
   * @param ranges the hash ranges in which the sender has only the listed logs
   * @param completeness how complete the sender's catalog is. It is stated only if a digest
   *     requested a response; that summary lists every log that may differ
   */
  record Summary(
      String sender, List<HashRange> ranges, List<LogState> logs, Completeness completeness)
      implements CatalogMessage {
    Summary(String sender, List<HashRange> ranges, List<LogState> logs) {
      this(sender, ranges, logs, Completeness.UNSTATED);
    }
  }

  /** How complete the sender of a summary considers its own catalog. */
  enum Completeness {
    /**
     * The sender makes no statement, because it has not found its cluster, is partitioned from it,
     * or holds back its own log.
     */
    UNSTATED,
    /** The sender is still catching up, or is waiting for owners that have just returned. */
    PARTIAL,
    /** The sender has the logs of the whole cluster. */
    COMPLETE
  }

  /** Requests the changes that are newer than the given states of some logs. */
  record Request(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * Carries blocks of log records.
   *
   * @param broadcast whether the receiver rebroadcasts what is new to it
   */
  record Blocks(List<LogBlock> blocks, boolean broadcast) implements CatalogMessage {}

  /**
   * Requests an {@link Ack} once the sender's log, up to this state, is visible to readers on the
   * receiver.
   *
   * @param logs the state of the sender's own log; others are ignored
   */
  record AckRequest(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * The response to an {@link AckRequest}.
   *
   * @param logs the state of the sender's copy of the receiver's log; others are ignored
   */
  record Ack(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * The response to a {@link Request} whose blocks are too large for datagrams. As with the TC bit
   * of DNS, the receiver retries on a stream.
   *
   * @param logs the log states from the request
   */
  record Truncated(String sender, List<LogState> logs) implements CatalogMessage {}

  /** A request on a stream. The response is one page of {@link Blocks}, on the same stream. */
  record Fetch(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * How much of a log a member holds.
   *
   * @param checksum see {@link OwnerLog#checksum}; 0 if it is not known
   */
  record LogState(String owner, LogId logId, long upTo, long floor, long checksum) {
    /** Returns the state of a member that has no copy of the log. */
    static LogState none(String owner) {
      return new LogState(owner, new LogId(0, 0), 0, 0, 0);
    }

    static LogState of(OwnerLog log) {
      return new LogState(log.owner(), log.logId(), log.upTo(), log.floor(), log.checksum());
    }

    /** Returns the minimum state that the sender of a block must have. */
    static LogState of(LogBlock block) {
      return new LogState(block.owner(), block.logId(), block.to(), block.floor(), 0);
    }

    /**
     * Returns whether this state has reached the same version as a log, but has different content.
     */
    boolean divergesFrom(OwnerLog log) {
      return logId.equals(log.logId())
          && upTo == log.upTo()
          && floor == log.floor()
          && checksum != 0
          && checksum != log.checksum();
    }

    /** Returns whether this state includes a change that the other one lacks. */
    boolean isAheadOf(LogState other) {
      int byLogId = logId.compareTo(other.logId);
      return byLogId != 0 ? byLogId > 0 : upTo > other.upTo || floor > other.floor;
    }
  }
}
