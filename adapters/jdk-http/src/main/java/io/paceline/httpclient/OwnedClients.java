package io.paceline.httpclient;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The clients behind one wrapper, which end together: the application's client, and its {@linkplain
 * NamedTlsClients copies} for HTTPS.
 *
 * <p>A graceful shutdown reaches them only after the calls in progress, because a call that waits
 * for the catalog or needs a retry has yet to send its request. Thread-safe.
 */
final class OwnedClients {
  /** The limit on copies, each of which has a thread. */
  private static final int MAX_NAMES = 256;

  private final HttpClient original;
  private final Set<CompletableFuture<?>> calls = ConcurrentHashMap.newKeySet();

  /** Opens once the clients have been told to shut down. */
  private final CountDownLatch stopped = new CountDownLatch(1);

  private volatile boolean refusesCalls;

  // Guarded by this.
  private final SequencedMap<String, HttpClient> byName =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
  private final List<HttpClient> evicted = new ArrayList<>();

  OwnedClients(HttpClient original) {
    this.original = original;
  }

  HttpClient original() {
    return original;
  }

  /** Returns the client for HTTPS calls to a name. */
  synchronized HttpClient named(String name) throws IOException {
    if (isStopped()) {
      throw closed();
    }
    HttpClient named = byName.computeIfAbsent(name, _ -> NamedTlsClients.copy(original, name));
    if (byName.size() > MAX_NAMES) {
      evicted.removeIf(HttpClient::isTerminated);
      evicted.add(byName.pollFirstEntry().getValue());
      evicted.getLast().shutdown();
    }
    return named;
  }

  /** Makes a graceful shutdown wait for a call, or throws if the shutdown has begun. */
  @SuppressWarnings("UndefinedEquals") // futures are compared by identity
  void admit(CompletableFuture<?> call) throws IOException {
    calls.add(call); // before the check, so that a concurrent shutdown cannot miss the call
    var _ = call.whenComplete((_, _) -> calls.remove(call));
    requireOpen();
  }

  void requireOpen() throws IOException {
    if (original.isTerminated()) {
      shutdown(); // the application has closed its client instead of the wrapper
    }
    if (refusesCalls) {
      throw closed();
    }
  }

  /** Returns whether requests now fail through no fault of their instances. */
  boolean isStopped() {
    return stopped.getCount() == 0 || original.isTerminated();
  }

  void shutdown() {
    refusesCalls = true;
    var _ =
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> stop(HttpClient::shutdown));
  }

  void shutdownNow() {
    refusesCalls = true;
    stop(HttpClient::shutdownNow);
    calls.forEach(call -> call.completeExceptionally(closed()));
  }

  private void stop(Consumer<HttpClient> how) {
    stopped.countDown();
    all().forEach(how);
  }

  boolean awaitTermination(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    if (original.isTerminated()) {
      shutdown();
    }
    if (!stopped.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)) {
      return false;
    }
    for (HttpClient client : all()) {
      if (!client.awaitTermination(timeout.minusNanos(System.nanoTime() - start))) {
        return false;
      }
    }
    return true;
  }

  boolean isTerminated() {
    return all().stream().allMatch(HttpClient::isTerminated);
  }

  private synchronized List<HttpClient> all() {
    List<HttpClient> all = new ArrayList<>(byName.values());
    all.addAll(evicted);
    all.add(original);
    return all;
  }

  /** The JDK's client refuses a call with the same exception. */
  private static IOException closed() {
    return new IOException("closed");
  }
}
