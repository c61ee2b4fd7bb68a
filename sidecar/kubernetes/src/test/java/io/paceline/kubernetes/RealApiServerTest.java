package io.paceline.kubernetes;

import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.paceline.testing.Extended;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the inherited tests against a real kube-apiserver, plus tests that manipulate etcd. */
@Execution(ExecutionMode.SAME_THREAD) // some tests freeze or compact the shared etcd
@Extended
@Tag("kubernetes")
class RealApiServerTest extends KubernetesPodsTest {
  @TempDir static Path shared;
  private static RealControlPlane real;

  @BeforeAll
  static void startControlPlane() throws Exception {
    real = new RealControlPlane(shared);
    real.start();
  }

  @AfterAll
  static void stopControlPlane() {
    real.close();
  }

  @Override
  ControlPlane controlPlane() {
    return real;
  }

  @Test
  void lists_again_when_the_history_of_its_watch_is_gone() throws Exception {
    TestPod pod = create("a");
    start();

    network.silence();
    real.delete(pod, 0);
    real.compact();
    network.repair();

    await(() -> web().isAbsent());
    assertThat(pods.status().failures()).isPositive();
  }

  @Test
  void a_list_may_take_longer_than_other_requests() throws Exception {
    create("a");
    start();
    try (ApiServer server =
        new ApiServer(config(Optional.empty()), times(ofSeconds(1), PATIENCE))) {
      FutureTask<String> list = new FutureTask<>(() -> server.list(node, pod -> {}));
      // Warm up a connection first, so that the connect timeout can't affect the test.
      Awaitility.await().ignoreExceptions().until(() -> !server.list(node, pod -> {}).isEmpty());

      real.freezeStorage(true);
      try {
        new Thread(list).start();
        assertThatExceptionOfType(TimeoutException.class).isThrownBy(() -> list.get(2, SECONDS));
      } finally {
        real.freezeStorage(false);
      }

      assertThat(list.get()).isNotEmpty();
    }
  }
}
