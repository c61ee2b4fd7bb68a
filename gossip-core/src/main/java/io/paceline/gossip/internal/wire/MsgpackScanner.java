package io.paceline.gossip.internal.wire;

import io.paceline.gossip.internal.wire.WireFormatException.Reason;

/**
 * Finds the end of msgpack values incrementally, as bytes arrive. It tracks the number of
 * outstanding values, so each byte is scanned once no matter how the input is split. Types and
 * nesting depth are validated later, by the reader.
 */
final class MsgpackScanner {
  private long awaited;
  private int at;

  /** The minimum input length at which it is worth rescanning the current, incomplete value. */
  private long wantedEnd;

  /** Tells the scanner to expect the given number of values, starting at {@code index}. */
  void await(long values, int index) {
    awaited = values;
    at = index;
  }

  /**
   * Returns the index just past the last value. Only valid once all expected values are complete.
   */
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
