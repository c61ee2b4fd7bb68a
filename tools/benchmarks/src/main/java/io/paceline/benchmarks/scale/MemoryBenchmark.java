package io.paceline.benchmarks.scale;

import io.paceline.gossip.internal.wire.WireFormatException;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Runs the memory benchmark and prints the samples for {@code tools/benchmarks/run memory}. */
public final class MemoryBenchmark {
  private static final double MIB = 1 << 20;

  private MemoryBenchmark() {}

  /**
   * Runs the benchmark. The arguments are {@code paceline} or {@code consul}, followed by instance
   * counts in ascending order.
   */
  public static void main(String[] args)
      throws IOException, InterruptedException, WireFormatException {
    List<Integer> sizes = Stream.of(args).skip(1).map(Integer::valueOf).toList();
    if (args[0].equals("consul")) {
      List<Long> peaks = ConsulMemory.peakBytes(sizes);
      for (int i = 0; i < sizes.size(); i++) {
        print("peak", sizes.get(i), peaks.get(i) / MIB);
      }
      return;
    }
    for (int size : sizes) {
      CatalogMemory.Joined agent = CatalogMemory.ofAgent(size);
      print("peak", size, agent.peakBytes() / MIB);
      print("heap", size, agent.heapBytes() / MIB);
      print("charged", size, agent.chargedBytes() / MIB);
      print("utilization", size, (double) agent.utilizationPercent());
      print("ready", size, agent.time().toMillis() / 1e3);
      print("cpu-seconds", size, agent.cpu().toMillis() / 1e3);
    }
  }

  private static void print(String metric, int size, double value) {
    System.out.println("sample " + metric + "-" + size + " " + value);
  }
}
