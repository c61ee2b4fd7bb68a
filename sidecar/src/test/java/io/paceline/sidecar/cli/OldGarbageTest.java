package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldGarbageTest {
  @TempDir private Path folder;

  @Test
  void the_serial_collectors_heap_follows_the_live_data_instead_of_growing_to_its_maximum()
      throws IOException {
    assertThat(churn("-XX:+UseSerialGC")).contains("the heap stayed small");
  }

  @Test
  void another_collector_is_left_alone() throws IOException {
    assertThat(churn("-XX:+UseG1GC")).contains("Pause Young").doesNotContain("System.gc");
  }

  private String churn(String collector) throws IOException {
    var command =
        ChildProcess.java(
            "-XX:-UseSerialGC",
            collector,
            "-Xmn2m",
            "-Xms8m",
            "-Xmx512m",
            "-Xlog:gc",
            "-cp",
            System.getProperty("java.class.path"),
            Churn.class.getName());
    ChildProcess child = ChildProcess.start(new ProcessBuilder(command), folder.resolve("log"));
    assertThat(child.awaitExit()).as(child.output()).isZero();
    return child.output();
  }

  /** Allocates 200 MiB, in rounds that outlive a young collection. */
  static final class Churn {
    private Churn() {}

    public static void main(String[] args) {
      OldGarbage garbage = new OldGarbage();
      byte[][] live = new byte[8 << 10][];
      for (int round = 0; round < 25; round++) {
        Arrays.setAll(live, _ -> new byte[1 << 10]);
        garbage.collectIfHeapGrew();
      }
      long mebibytes = Runtime.getRuntime().totalMemory() >> 20;
      System.out.println(mebibytes < 64 ? "the heap stayed small" : "the heap grew: " + mebibytes);
    }
  }
}
