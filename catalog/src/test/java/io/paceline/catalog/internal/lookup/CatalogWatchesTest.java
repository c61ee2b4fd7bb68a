package io.paceline.catalog.internal.lookup;

import static io.paceline.catalog.internal.snapshot.SnapshotBuilderTest.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.testing.RandomSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CatalogWatchesTest {
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final MemorySource source = new MemorySource();
  private final DefaultServiceCatalog catalog = DefaultServiceCatalog.open(source);
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final List<ServiceView> views = new ArrayList<>();

  @Test
  void the_first_view_is_the_full_state() {
    builder.put(entry("web", "n1", "w1", 80));
    publish();
    catalog.watch("web", views::add, tasks::add);
    runTasks();
    assertThat(views).containsExactly(catalog.lookup("web"));
  }

  @Test
  void a_watch_of_an_unknown_service_starts_empty_and_reports_the_first_instance() {
    catalog.watch("web", views::add, tasks::add);
    runTasks();
    assertThat(views).hasSize(1);
    assertThat(views.get(0).isEmpty()).isTrue();
    put(entry("web", "n1", "w1", 80));
    runTasks();
    assertThat(views.get(1).entries()).containsExactly(entry("web", "n1", "w1", 80));
  }

  @Test
  void a_snapshot_is_delivered_when_its_listeners_have_run() {
    List<Runnable> subscribers =
        List.of(
            () -> catalog.watch("web", views::add, tasks::add),
            () -> catalog.watchAll(snapshot -> {}, tasks::add));
    for (Runnable subscribe : subscribers) {
      subscribe.run();
      CompletableFuture<Void> delivered = source.delivered();
      boolean wasEarly = delivered.isDone();
      runTasks();
      assertThat(wasEarly).isFalse();
      assertThat(delivered).isDone();
    }
  }

  @Test
  void a_watch_that_is_not_needed_wakes_no_thread() {
    AtomicBoolean needed = new AtomicBoolean();
    catalog.watchLoadedWhile(needed::get, now -> views.add(now.service("web")), tasks::add);
    runTasks();
    put(entry("web", "n1", "w1", 80));
    assertThat(tasks).isEmpty();
    assertThat(source.delivered()).isDone();

    needed.set(true);
    put(entry("web", "n1", "w2", 80));
    runTasks();
    assertThat(views.getLast().entries()).hasSize(2);
  }

  @Test
  void each_change_delivers_the_instances() {
    catalog.watch("web", views::add, tasks::add);
    runTasks();
    put(entry("web", "n1", "w1", 80));
    runTasks();
    put(entry("web", "n1", "w1", 81));
    runTasks();
    builder.remove("web", "n1", "w1");
    publish();
    runTasks();
    assertThat(views.subList(1, views.size()))
        .map(ServiceView::entries)
        .containsExactly(
            List.of(entry("web", "n1", "w1", 80)),
            List.of(entry("web", "n1", "w1", 81)),
            List.of());
  }

  @Test
  void a_catalog_listener_receives_the_current_snapshot_and_then_only_the_newest() {
    put(entry("web", "n1", "w1", 80));
    CatalogSnapshot first = catalog.snapshot();
    List<CatalogSnapshot> snapshots = new ArrayList<>();
    catalog.watchAll(snapshots::add, tasks::add);
    runTasks();
    put(entry("web", "n1", "w1", 81));
    put(entry("db", "n1", "d1", 90));
    runTasks();
    source.publish(catalog.snapshot());
    runTasks();
    assertThat(snapshots).containsExactly(first, catalog.snapshot());
  }

  @Test
  void a_catalog_listener_that_throws_keeps_receiving_snapshots_until_closed() {
    List<CatalogSnapshot> snapshots = new ArrayList<>();
    Subscription subscription =
        catalog.watchAll(
            snapshot -> {
              snapshots.add(snapshot);
              throw new IllegalStateException("thrown by the test");
            },
            tasks::add);
    runTasks();
    put(entry("web", "n1", "w1", 80));
    runTasks();
    assertThat(snapshots).hasSize(2);
    subscription.close();
    put(entry("web", "n1", "w1", 81));
    runTasks();
    assertThat(snapshots).hasSize(2);
  }

  @Test
  void changes_are_coalesced_for_a_slow_listener() {
    catalog.watch("web", views::add, tasks::add);
    runTasks();
    put(entry("web", "n1", "w1", 80));
    put(entry("web", "n1", "w1", 81));
    put(entry("web", "n1", "w2", 90));
    builder.remove("web", "n1", "w2");
    publish();
    assertThat(tasks).as("one task, however many changes").hasSize(1);
    runTasks();
    assertThat(views.subList(1, views.size()))
        .map(ServiceView::entries)
        .containsExactly(List.of(entry("web", "n1", "w1", 81)));
  }

  @Test
  void changes_of_other_services_do_not_wake_a_watch() {
    catalog.watch("web", views::add, tasks::add);
    runTasks();
    // A new watch always wakes on the first change, even to another service.
    put(entry("db", "n1", "d1", 1));
    runTasks();
    put(entry("db", "n1", "d1", 2));
    assertThat(tasks).isEmpty();
  }

  @Test
  void a_listener_that_throws_keeps_receiving_events() {
    catalog.watch(
        "web",
        view -> {
          views.add(view);
          throw new IllegalStateException("the listener's own bug");
        },
        tasks::add);
    runTasks();
    put(entry("web", "n1", "w1", 80));
    runTasks();
    put(entry("web", "n1", "w1", 81));
    runTasks();
    assertThat(views).hasSize(3);
  }

  @Test
  void a_closed_watch_is_silent_and_closing_twice_is_fine() {
    Subscription watch = catalog.watch("web", views::add, tasks::add);
    runTasks();
    put(entry("web", "n1", "w1", 80));
    watch.close();
    watch.close();
    runTasks();
    put(entry("web", "n1", "w1", 81));
    assertThat(tasks).isEmpty();
    assertThat(views).hasSize(1);
  }

  @Test
  void a_view_that_the_executor_rejected_is_delivered_without_another_change() {
    put(entry("web", "n1", "w1", 80));
    AtomicInteger refusals = new AtomicInteger(2);
    catalog.watch(
        "web",
        views::add,
        task -> {
          if (refusals.getAndDecrement() > 0) {
            throw new RejectedExecutionException("full");
          }
          tasks.add(task);
        });
    await().until(() -> !tasks.isEmpty());
    runTasks();
    assertThat(views).hasSize(1);
    assertThat(views.get(0).entries()).hasSize(1);
  }

  @Test
  void a_listener_that_blocks_holds_up_neither_the_publisher_nor_other_listeners()
      throws InterruptedException {
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    ExecutorService executor = Executors.newSingleThreadExecutor();
    try {
      catalog.watch(
          "web",
          view -> {
            blocked.countDown();
            awaitUninterruptibly(release);
          },
          executor);
      assertThat(blocked.await(10, TimeUnit.SECONDS)).isTrue();
      catalog.watch("web", views::add, tasks::add);
      runTasks();
      // This must return even though the first listener is blocked.
      put(entry("web", "n1", "w1", 80));
      runTasks();
      assertThat(views).hasSize(2);
    } finally {
      release.countDown();
      executor.shutdownNow();
    }
  }

  @Test
  void views_arrive_one_at_a_time_and_end_with_the_last_state_under_real_threads()
      throws InterruptedException {
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    Map<String, ServiceEntry> played = new TreeMap<>();
    AtomicInteger running = new AtomicInteger();
    AtomicReference<String> fault = new AtomicReference<>("");
    CountDownLatch sawTheEnd = new CountDownLatch(1);
    ExecutorService executor = Executors.newFixedThreadPool(2);
    try {
      catalog.watch(
          "web",
          view -> {
            if (running.incrementAndGet() != 1) {
              fault.set("two at a time");
            }
            played.clear();
            view.entries().forEach(entry -> played.put(key(entry), entry));
            if (played.containsKey("n9/end")) {
              sawTheEnd.countDown();
            }
            running.decrementAndGet();
          },
          executor);
      for (int i = 0; i < 5_000; i++) {
        String id = "i" + random.nextInt(10);
        if (random.nextInt(3) == 0) {
          builder.remove("web", "n1", id);
        } else {
          builder.put(entry("web", "n1", id, random.nextInt(5)));
        }
        publish();
      }
      put(entry("web", "n9", "end", 1));
      assertThat(sawTheEnd.await(30, TimeUnit.SECONDS)).as("seed %s", seed).isTrue();
    } finally {
      executor.shutdown();
      assertThat(executor.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(fault.get()).as("seed %s", seed).isEmpty();
    assertThat(played.values())
        .as("seed %s", seed)
        .containsExactlyElementsOf(catalog.snapshot().service("web").entries());
  }

  private static String key(ServiceEntry entry) {
    return entry.node().name() + "/" + entry.instance().id();
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void put(ServiceEntry entry) {
    builder.put(entry);
    publish();
  }

  private void publish() {
    source.publish(builder.snapshot());
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }
}
