package io.paceline.catalog;

import io.paceline.catalog.CatalogEvent.Current;
import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.SharedThreads;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One subscriber of {@link ServiceCatalog#publisher}. Catalog changes and requests wake one task on
 * the executor. The task compares the delivered state with the current one, and signals as many
 * differences as were requested. Numbers in comments refer to the rules of Reactive Streams.
 */
final class CatalogFlow implements Flow.Subscription {
  private static final Logger log = LoggerFactory.getLogger(CatalogFlow.class);

  private final ServiceCatalog catalog;
  private final String service;
  private final CoalescedTask task;
  private final AtomicLong requested = new AtomicLong();
  private final Executor executor;

  /** Null after cancellation, when references to the subscriber must be dropped (3.13). */
  private volatile Flow.@Nullable Subscriber<? super CatalogEvent> subscriber;

  private volatile @Nullable Subscription watch;
  private volatile @Nullable RuntimeException failure;

  /** Whether {@code onSubscribe} has returned; no signal may overlap it (1.3). */
  private volatile boolean subscribed;

  /** The state delivered to the subscriber; accessed only by the running task. */
  private @Nullable List<ServiceEntry> known;

  private Freshness knownFreshness = Freshness.CURRENT;

  CatalogFlow(
      ServiceCatalog catalog,
      String service,
      Executor executor,
      Flow.Subscriber<? super CatalogEvent> subscriber) {
    this.catalog = catalog;
    this.service = service;
    this.executor = executor;
    this.subscriber = subscriber;
    this.task = new CoalescedTask("a subscriber", this::run, this::execute);
  }

  /** A rejected task runs on a shared thread, only to signal the failure (1.4). */
  private void execute(Runnable run) {
    try {
      executor.execute(run);
    } catch (RejectedExecutionException e) {
      failure = e;
      SharedThreads.EXECUTOR.execute(run);
    }
  }

  /** On the subscriber's own thread, before anything else is signalled (1.3, 1.9). */
  void start() {
    Flow.Subscriber<? super CatalogEvent> to = subscriber;
    if (to != null) {
      to.onSubscribe(this);
    }
    subscribed = true;
    watch = catalog.watch(service, event -> task.wake(), this::execute);
    task.wake(); // for requests during onSubscribe
    if (subscriber == null) {
      cancel(); // it was cancelled while the watch began
    }
  }

  @Override
  public void request(long n) {
    if (n <= 0) {
      failure = new IllegalArgumentException("requested " + n + ", must be positive (3.9)");
    } else {
      requested.accumulateAndGet(n, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b); // 3.17
    }
    task.wake();
  }

  @Override
  public void cancel() {
    subscriber = null;
    Subscription running = watch;
    if (running != null) {
      running.close();
    }
  }

  private void run() {
    Flow.Subscriber<? super CatalogEvent> to = subscriber;
    if (to == null || !subscribed) {
      return;
    }
    try {
      RuntimeException bad = failure;
      if (bad != null) {
        cancel();
        to.onError(bad);
      } else if (requested.get() > 0) {
        signal(catalog.lookup(service), to);
      }
    } catch (Throwable e) { // 2.13: a subscriber must not throw; cancel its subscription
      cancel();
      log.error("a subscriber of service {} failed", service, e);
    }
  }

  private void signal(ServiceView view, Flow.Subscriber<? super CatalogEvent> to) {
    List<ServiceEntry> before = known;
    if (before == null || !knownFreshness.equals(view.freshness())) {
      knownFreshness = view.freshness();
      known = view.entries();
      take();
      to.onNext(Current.of(service, view));
      before = view.entries();
    }
    known = differences(before, view.entries(), to);
  }

  /**
   * Signals the differences between two sorted lists while there is demand.
   *
   * @return the delivered state: the signalled part of the new list, then the rest of the old one
   */
  private List<ServiceEntry> differences(
      List<ServiceEntry> before,
      List<ServiceEntry> after,
      Flow.Subscriber<? super CatalogEvent> to) {
    for (CatalogEvent.Change next : CatalogEvent.between(service, before, after)) {
      if (!take()) {
        Predicate<ServiceEntry> signalled =
            entry -> ServiceView.ORDER.compare(entry, next.entry()) < 0;
        return Stream.concat(
                after.stream().takeWhile(signalled), before.stream().dropWhile(signalled))
            .toList();
      }
      to.onNext(next);
    }
    return after;
  }

  /** Consumes one unit of demand; false if there is none or the subscription is cancelled. */
  private boolean take() {
    return subscriber != null
        && requested.getAndUpdate(n -> n == 0 || n == Long.MAX_VALUE ? n : n - 1) > 0;
  }
}
