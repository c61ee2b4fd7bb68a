package io.paceline.gossip.internal.replication;

import java.util.List;

/**
 * A catalog replication message. All messages except {@link Fetch} are one-way; any response is
 * sent as a separate message.
 */
sealed interface CatalogMessage {

  /** Returns the sender's name, or an empty string if the message does not include it. */
  default String sender() {
    return "";
  }

  /**
   * Checksums of the sender's visible logs, one per subrange of a hash range. If a checksum
   * differs, the receiver responds with a {@link Summary}, or with a finer-grained digest if the
   * subrange contains many logs.
   *
   * @param asks whether the receiver must respond even if nothing differs. Set when the sender is
   *     catching up, or needs to know which version of its log the receiver holds
   */
  record Digest(String sender, HashRange range, List<Long> checksums, boolean asks)
      implements CatalogMessage {}

  /**
   * Reports how up to date the sender's replicas are.
   *
   * @param ranges the hash ranges for which {@code logs} is exhaustive
   * @param completeness how complete the sender's catalog is. Set only when replying to a digest
   *     that requested a response, in which case the summary lists every log that may differ
   */
  record Summary(
      String sender, List<HashRange> ranges, List<LogState> logs, Completeness completeness)
      implements CatalogMessage {
    Summary(String sender, List<HashRange> ranges, List<LogState> logs) {
      this(sender, ranges, logs, Completeness.UNSTATED);
    }
  }

  /** Indicates whether a summary's sender considers its own catalog complete. */
  enum Completeness {
    /**
     * Completeness is not reported, because the sender has not found its cluster, has stopped, or
     * has not published its own log yet.
     */
    UNSTATED,
    /**
     * The sender is still catching up, or is waiting for logs from members that have just come back
     * up.
     */
    PARTIAL,
    /** The sender has every log in the cluster. */
    COMPLETE
  }

  /** Requests all changes newer than the given log states. */
  record Request(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * Carries blocks of log records.
   *
   * @param broadcast whether the receiver should rebroadcast any changes it has not seen before
   */
  record Blocks(List<LogBlock> blocks, boolean broadcast) implements CatalogMessage {}

  /**
   * Asks the receiver to send an {@link Ack} once its readers can see the sender's log up to the
   * given state.
   *
   * @param logs the state of the sender's own log; any other entries are ignored
   */
  record AckRequest(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * The response to an {@link AckRequest}.
   *
   * @param logs how much of the requester's log has been replicated; any other entries are ignored
   */
  record Ack(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * Indicates that the response to a {@link Request} is too large to send in datagrams. As with the
   * DNS TC bit, the requester retries on a stream.
   *
   * @param logs the log states from the request
   */
  record Truncated(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * A request sent over a stream. The peer replies on the same stream with one page of {@link
   * Blocks}.
   */
  record Fetch(String sender, List<LogState> logs) implements CatalogMessage {}

  /**
   * Describes how much of a log a member has replicated.
   *
   * @param checksum the log's {@link LogReplica#checksum}, or 0 if unknown
   */
  record LogState(String owner, LogId logId, long upTo, long floor, long checksum) {
    /** Returns a state indicating that none of the owner's log has been replicated. */
    static LogState none(String owner) {
      return new LogState(owner, new LogId(0, 0), 0, 0, 0);
    }

    static LogState of(LogReplica log) {
      return new LogState(log.owner(), log.logId(), log.upTo(), log.floor(), log.checksum());
    }

    /** Returns a lower bound on a peer's log state, inferred from a block that it sent. */
    static LogState of(LogBlock block) {
      return new LogState(block.owner(), block.logId(), block.to(), block.floor(), 0);
    }

    /**
     * Returns whether this state has reached the same version as a log, but has different content.
     */
    boolean divergesFrom(LogReplica log) {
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
