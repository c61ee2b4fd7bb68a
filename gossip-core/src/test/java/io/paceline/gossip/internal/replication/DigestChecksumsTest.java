package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class DigestChecksumsTest {
  @Test
  void incremental_digests_of_both_levels_equal_the_recomputed_ones() {
    DigestChecksums checksums = new DigestChecksums();
    List<LogReplica> logs = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      logs.add(new LogReplica("n" + i, new LogId(1, 1)));
    }
    logs.forEach(checksums::add);
    for (int step = 0; step < 200; step++) {
      logs.get(step).beginLog(new LogId(2, step));
      checksums.remove(logs.remove(3 * step));
      for (HashRange range : List.of(HashRange.ALL.part(step % HashRange.PARTS), HashRange.ALL)) {
        long[] sums = new long[HashRange.PARTS];
        logs.stream()
            .filter(log -> range.contains(log.hash()))
            .forEach(log -> sums[range.partOf(log.hash())] += log.digestChecksum());
        assertThat(checksums.checksums(range)).isEqualTo(Arrays.stream(sums).boxed().toList());
      }
    }
  }
}
