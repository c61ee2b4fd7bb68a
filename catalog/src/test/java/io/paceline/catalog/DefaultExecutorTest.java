package io.paceline.catalog;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class DefaultExecutorTest {
  private final WatchedCatalog source = new WatchedCatalog();
  private final ServiceCatalog catalog = source.serviceCatalog();

  @Test
  void a_listener_runs_on_a_daemon_thread() throws Exception {
    var thread = new CompletableFuture<Thread>();
    catalog.watch("web", view -> thread.complete(Thread.currentThread()));
    assertThat(thread.get(1, MINUTES).isDaemon()).isTrue();
    assertThat(thread.get().getName()).startsWith("paceline-shared-");
  }

  @Test
  void blocked_listeners_delay_no_other_listener() throws Exception {
    int listeners = Runtime.getRuntime().availableProcessors() + 20;
    var called = new CountDownLatch(listeners);
    var release = new CompletableFuture<Boolean>();
    try {
      for (int i = 0; i < listeners; i++) {
        catalog.watchAll(
            snapshot -> {
              called.countDown();
              release.join();
            });
      }
      assertThat(called.await(1, MINUTES)).isTrue();
    } finally {
      release.complete(true);
    }
  }

  @Test
  void a_listener_receives_its_snapshots_in_order() throws Exception {
    List<Long> versions = new ArrayList<>();
    var last = new CountDownLatch(1);
    catalog.watchAll(
        snapshot -> {
          versions.add(snapshot.version());
          if (snapshot.service("web").entries().size() == 2) {
            last.countDown();
          }
        });
    for (int port = 1; port <= 2_000; port++) {
      source.put("changing", port);
    }
    source.put("last", 80);
    assertThat(last.await(1, MINUTES)).isTrue();
    assertThat(versions).isSorted().doesNotHaveDuplicates();
  }
}
