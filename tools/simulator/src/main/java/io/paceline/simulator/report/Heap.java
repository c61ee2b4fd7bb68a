package io.paceline.simulator.report;

/** Measures this JVM's heap. */
public final class Heap {
  private Heap() {}

  /** Returns the heap bytes in use after a full GC. */
  public static long usedBytes() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
