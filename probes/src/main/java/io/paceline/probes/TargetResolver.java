package io.paceline.probes;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.concurrent.OwnedThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Resolves check targets and rejects hosts that checks may not reach. It uses the JVM's resolver,
 * so a check sees the same addresses as the application. Lookups block, so each name gets its own
 * thread and cannot delay other names. Probes of the same name share one lookup. Called on the
 * event loop.
 */
final class TargetResolver {
  /** {@link InetAddress#getAllByName}, which does not block for an IP address. */
  @FunctionalInterface
  interface Lookup {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  /**
   * The limit on concurrent lookups. HTTP API clients choose the names, and each hung lookup ties
   * up a thread.
   */
  static final int THREADS_MAX = 1_024;

  private static final long IDLE_SECONDS = 30;

  private final Predicate<? super InetAddress> reachable;
  private final Lookup lookup;
  private final OwnedThreads threads;
  private final ExecutorService workers;
  private final Map<String, CompletableFuture<List<InetAddress>>> pending =
      new ConcurrentHashMap<>();

  TargetResolver(String threadName, Predicate<? super InetAddress> reachable, Lookup lookup) {
    this.reachable = reachable;
    this.lookup = lookup;
    this.threads = new OwnedThreads(threadName);
    // Don't queue lookups, because the queue would fill up with probes that have timed out.
    this.workers =
        new ThreadPoolExecutor(
            0, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
  }

  /** Resolves a target, completing on any thread. Fails fast if the thread limit is reached. */
  CompletableFuture<List<InetAddress>> resolve(HostAndPort target) {
    String host = target.host();
    CompletableFuture<List<InetAddress>> addresses = new CompletableFuture<>();
    if (target.isIpAddress()) {
      lookUp(host, addresses);
      return addresses;
    }
    CompletableFuture<List<InetAddress>> earlier = pending.putIfAbsent(host, addresses);
    if (earlier != null) {
      return earlier;
    }
    try {
      workers.execute(() -> lookUp(host, addresses));
    } catch (RejectedExecutionException | OutOfMemoryError e) { // or the system has no thread left
      pending.remove(host);
      addresses.completeExceptionally(
          new IOException("could not resolve " + host + ": too many lookups are hanging", e));
    }
    return addresses;
  }

  private void lookUp(String host, CompletableFuture<List<InetAddress>> addresses) {
    try {
      List<InetAddress> found = List.of(lookup.addresses(host));
      if (!found.stream().allMatch(reachable)) {
        throw new IOException(host + " is not an address that checks may reach");
      }
      addresses.complete(found);
    } catch (UnknownHostException e) { // a cached failure's message is just the name
      addresses.completeExceptionally(new IOException("could not resolve " + host, e));
    } catch (IOException | RuntimeException | Error e) {
      addresses.completeExceptionally(e);
    } finally {
      pending.remove(host);
    }
  }

  void close(Duration patience) {
    workers.shutdownNow();
    threads.join(patience);
  }
}
