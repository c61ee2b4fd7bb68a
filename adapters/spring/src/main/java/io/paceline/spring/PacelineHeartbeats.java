package io.paceline.spring;

import io.paceline.Paceline;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.wiring.PacelineInternals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a {@link HeartbeatEvent} with an increasing number when the catalog or the membership
 * changes. Listeners such as gateways then query the discovery client again.
 *
 * <p>Events are published one at a time on a dedicated thread. Catalog changes are coalesced if the
 * listeners fall behind.
 */
final class PacelineHeartbeats implements SmartLifecycle, MembershipListener {
  private final PacelineLifecycle lifecycle;
  private final ApplicationEventPublisher publisher;
  private final boolean needsAllServices;
  private final AtomicLong changes = new AtomicLong();

  // guarded by this
  private final List<Subscription> subscriptions = new ArrayList<>();
  private @Nullable ExecutorService executor;

  PacelineHeartbeats(
      PacelineLifecycle lifecycle, ApplicationEventPublisher publisher, boolean needsAllServices) {
    this.lifecycle = lifecycle;
    this.publisher = publisher;
    this.needsAllServices = needsAllServices;
  }

  @Override
  public synchronized void start() {
    if (executor == null) {
      Paceline paceline = lifecycle.paceline();
      ExecutorService beats = Executors.newSingleThreadExecutor(PacelineHeartbeats::thread);
      executor = beats;
      paceline.gossip().ifPresent(node -> subscriptions.add(node.listen(this, beats)));
      CatalogFront catalog = PacelineInternals.runtime(paceline).catalog();
      subscriptions.add(
          needsAllServices
              ? catalog.watchAll(snapshot -> beat(), beats)
              : catalog.watchLoaded(snapshot -> beat(), beats));
    }
  }

  @Override
  public synchronized void stop() {
    if (executor != null) {
      subscriptions.forEach(Subscription::close);
      subscriptions.clear();
      executor.shutdown();
      executor = null;
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return executor != null;
  }

  @Override
  public void onMembership(MembershipEvent event) {
    beat();
  }

  private void beat() {
    publisher.publishEvent(new HeartbeatEvent(this, changes.incrementAndGet()));
  }

  private static Thread thread(Runnable task) {
    Thread thread = new Thread(task, "paceline-heartbeats");
    thread.setDaemon(true);
    return thread;
  }
}
