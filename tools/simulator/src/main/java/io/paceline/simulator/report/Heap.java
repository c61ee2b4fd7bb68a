package io.paceline.simulator.report;

/** Measures this JVM's heap. */
public final class Heap {
  private Heap() {}

  /** The bytes in use after a full collection. */
  public static long usedBytes() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
