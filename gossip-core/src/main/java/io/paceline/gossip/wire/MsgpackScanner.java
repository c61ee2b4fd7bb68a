package io.paceline.gossip.wire;

import io.paceline.gossip.wire.WireFormatException.Reason;

/**
 * Finds the end of msgpack values incrementally, as bytes arrive. It tracks the number of
 * outstanding values, so each byte is scanned once no matter how the input is split. Types and
 * nesting depth are validated later, by the reader.
 */
final class MsgpackScanner {
  private long awaited;
  private int at;

  /** The input length needed before the current value is worth scanning again. */
  private long wantedEnd;

  /**
   * Starts waiting for the given number of further values, the first of which starts at the index.
   */
  void await(long values, int index) {
    awaited = values;
    at = index;
  }

  /** Returns the index at which the values end, once all are complete. */
  int position() {
    return at;
  }

  /** Scans the available bytes; returns whether all awaited values are complete. */
  boolean pass(byte[] in, int end) throws WireFormatException {
    MsgpackReader reader = new MsgpackReader(in, at, end - at);
    try {
      while (awaited > 0 && at < end && wantedEnd <= end) {
        awaited += reader.skipHead() - 1;
        at = reader.position();
      }
      return awaited == 0;
    } catch (WireFormatException e) {
      if (e.reason() != Reason.TRUNCATED) {
        throw e;
      }
      wantedEnd = end + reader.missingBytes();
      return false;
    }
  }
}
