package io.paceline.http.server;

/** Bytes that all connections of a server may take together. Used on its event loop only. */
final class MemoryBudget {
  private final long bytesMax;
  private long taken;

  MemoryBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Takes bytes; false, and nothing taken, if too few are left. */
  boolean take(int bytes) {
    if (bytes > bytesMax - taken) {
      return false;
    }
    taken += bytes;
    return true;
  }

  void release(int bytes) {
    taken -= bytes;
  }
}
