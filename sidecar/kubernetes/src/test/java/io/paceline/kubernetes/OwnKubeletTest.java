package io.paceline.kubernetes;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OwnKubeletTest {
  @Test
  void the_end_of_a_kubelet_that_missed_the_first_probe_is_noticed() {
    AtomicInteger probes = new AtomicInteger();
    OwnKubelet kubelet =
        new OwnKubelet(
            () -> Optional.of("127.0.0.1"),
            address -> probes.incrementAndGet() == 2,
            Duration.ofMillis(1));

    await()
        .until(
            () -> {
              kubelet.probeIfDue();
              return kubelet.hasEnded();
            });
  }
}
