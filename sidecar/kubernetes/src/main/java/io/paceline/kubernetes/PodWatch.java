package io.paceline.kubernetes;

import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.paceline.common.internal.ratelimit.Backoff;
import io.paceline.common.internal.ratelimit.TokenBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a local copy of one node's annotated pods, like client-go's {@code Reflector}. It lists the
 * pods, tracks changes with a series of short watches, and relists after any failure. The
 * Kubernetes client's informer is not used, because it takes minutes to detect a dead connection
 * and does not report disconnects.
 *
 * <p>{@link #run} needs a dedicated thread and runs until it is interrupted. Thread-safe.
 */
final class PodWatch implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(PodWatch.class);

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(100);

  /**
   * How long to wait past the watch timeout for the server's final bookmark event, which keeps our
   * resource version from expiring.
   */
  private static final Duration END_MARGIN = Duration.ofSeconds(1);

  private final String node;
  private final ApiServer server;
  private final PodTimes times;
  private final Runnable onChange;
  private final CountDownLatch listed = new CountDownLatch(1);
  private final TokenBucket failureLogs = TokenBucket.onePer(Duration.ofMinutes(1));
  private final LongAdder failures = new LongAdder();

  // Guarded by this.
  private final TokenBucket limitLogs = TokenBucket.onePer(Duration.ofMinutes(1));
  private NodePods pods = new NodePods();
  private String version = "";
  private @Nullable Events current;
  private boolean inContact;
  private long lostAtNanos = System.nanoTime();
  private long ignored;

  // Confined to the thread that executes run().
  private final Backoff backoff;
  private boolean announceContact = true;

  /** Creates a watch that calls {@code onChange} (which must not block) on pod changes. */
  PodWatch(String node, ApiServer server, PodTimes times, Runnable onChange) {
    this.node = node;
    this.server = server;
    this.times = times;
    this.onChange = onChange;
    this.backoff = Backoff.withEqualJitter(BACKOFF_FIRST, times.backoffMax(), new Random());
  }

  synchronized List<PodService> services() {
    return pods.services();
  }

  boolean hasList() {
    return listed.getCount() == 0;
  }

  void awaitFirstList(Duration limit) throws InterruptedException {
    var unused = listed.await(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Returns the time since contact with the API server was lost, or zero while a watch is open.
   * Before the first contact, this is the time since startup.
   */
  synchronized Duration outOfContact() {
    return inContact ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - lostAtNanos);
  }

  long failures() {
    return failures.sum();
  }

  synchronized long ignored() {
    return ignored;
  }

  @Override
  public void run() {
    try {
      while (true) {
        try {
          list();
          follow();
        } catch (IOException | RuntimeException e) {
          onFailure(e);
        }
        loseContact();
        TimeUnit.NANOSECONDS.sleep(backoff.nextNanos());
      }
    } catch (InterruptedException e) {
      log.debug("stopped following the pods");
    } finally {
      loseContact();
    }
  }

  private void list() throws IOException, InterruptedException {
    NodePods found = new NodePods();
    String at = server.list(node, pod -> put(found, pod, PodService.of(node, pod)));
    synchronized (this) {
      pods = found;
      version = at;
      listed.countDown();
    }
    onChange.run();
  }

  /**
   * Keeps renewing the watch until it ends prematurely, for example because of a 410 Gone response
   * or a server restart.
   */
  private void follow() throws IOException, InterruptedException {
    while (true) {
      long start = System.nanoTime();
      Events events = new Events();
      Watch watch = server.watch(node, switchTo(events), events);
      try {
        gainContact();
        var unused =
            events.ended.await(times.watch().plus(END_MARGIN).toMillis(), TimeUnit.MILLISECONDS);
      } finally {
        watch.close();
      }
      if (System.nanoTime() - start < times.watch().toNanos()) {
        failures.increment();
        return;
      }
      backoff.reset();
    }
  }

  /**
   * Switches to a new watch and returns the resource version to resume from. Late events from the
   * old watch are ignored, because the new watch redelivers them.
   */
  private synchronized String switchTo(Events events) {
    current = events;
    return version;
  }

  private void gainContact() {
    synchronized (this) {
      inContact = true;
    }
    onChange.run();
    if (announceContact) {
      announceContact = false;
      log.info("following the pods of the node {}", node);
    }
  }

  private synchronized void loseContact() {
    current = null;
    if (inContact) {
      inContact = false;
      lostAtNanos = System.nanoTime();
    }
  }

  private void onFailure(Exception e) {
    failures.increment();
    log.debug("could not read the pods", e);
    if (!Thread.currentThread().isInterrupted() && failureLogs.tryTake(System.nanoTime())) {
      announceContact = true;
      log.warn(
          "could not read the pods from the API server; keeping their instances and retrying: {}",
          e.getMessage());
    }
  }

  private synchronized void put(NodePods into, PodResource pod, List<PodService> kept) {
    String namespace = pod.getMetadata().getNamespace();
    String name = pod.getMetadata().getName();
    if (!into.put(namespace, name, kept)) {
      ignored++;
      if (limitLogs.tryTake(System.nanoTime())) {
        log.error(
            "ignoring {}/{}: its namespace has too many annotated pods on {}",
            namespace,
            name,
            node);
      }
    }
  }

  /** Handles the events from a single watch request. */
  private final class Events implements Watcher<PodResource> {
    final CountDownLatch ended = new CountDownLatch(1);

    @Override
    public void eventReceived(Action action, PodResource pod) {
      synchronized (PodWatch.this) {
        if (!equals(current)) {
          return;
        }
        if (action != Action.BOOKMARK) {
          put(pods, pod, action == Action.DELETED ? List.of() : PodService.of(node, pod));
        }
        version = pod.getMetadata().getResourceVersion();
      }
      onChange.run();
    }

    @Override
    public void onClose(WatcherException cause) {
      // Don't log the message, which may quote secrets from a pod's environment.
      log.debug("the watch has ended{}", cause.isHttpGone() ? " with 410 Gone" : "");
      ended.countDown();
    }
  }
}
