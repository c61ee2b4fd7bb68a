package io.paceline.gossip.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DebouncedWriterTest {
  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger writes = new AtomicInteger();

  @AfterEach
  void stop() {
    executor.shutdownNow();
  }

  @Test
  void pending_changes_are_coalesced_into_one_write() {
    DebouncedWriter writer =
        new DebouncedWriter(executor, "test", () -> 60_000, writes::incrementAndGet);
    writer.touch();
    writer.touch();
    writer.flush();
    writer.flush();
    assertThat(writes).hasValue(1);
    writer.touch();
    writer.flush();
    assertThat(writes).hasValue(2);
  }
}
