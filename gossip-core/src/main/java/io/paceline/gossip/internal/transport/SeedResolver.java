package io.paceline.gossip.internal.transport;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.message.PeerAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves a seed by asking its provider for entries and looking up their addresses. Uses dedicated
 * threads because both providers and the JVM's DNS resolver block. Each seed occupies at most one
 * thread, so a hung lookup does not delay the others. Idle threads exit. Note that the JVM caches
 * DNS results for 30 seconds, unless overridden by {@code networkaddress.cache.ttl}.
 */
final class SeedResolver implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SeedResolver.class);

  static final Duration TIMEOUT = Duration.ofSeconds(30);
  static final int MAX_ADDRESSES = 1024;

  private static final int THREADS_FOR_HOSTS = 4;
  private static final int MAX_WAITING_LOOKUPS = 1024;
  private static final long IDLE_SECONDS = 5;

  /**
   * The result of resolving a seed.
   *
   * @param others the addresses of other processes
   * @param local whether the seed also resolves to this process. The matching address may not be
   *     the advertised one, since a host has several addresses and a name often resolves to both
   *     IPv4 and IPv6
   */
  record Found(List<PeerAddress> others, boolean local) {
    static final Found NOTHING = new Found(List.of(), false);

    /**
     * Returns all resolved addresses, replacing this process's own addresses with the advertised
     * one.
     */
    List<PeerAddress> addresses(PeerAddress advertised) {
      List<PeerAddress> all = new ArrayList<>(others);
      if (local) {
        all.add(advertised);
      }
      return all;
    }
  }

  private final SeedProviders providers;
  private final Supplier<InetSocketAddress> bound;
  private final Supplier<InetSocketAddress> advertised;
  private final Faults faults;
  private final Duration timeLimit;
  private final OwnedThreads owned;
  private final ThreadPoolExecutor threads;

  private volatile BiConsumer<String, List<InetAddress>> observer = (_, _) -> {};

  // guarded by this
  private final Map<String, Lookup> running = new HashMap<>();
  private final RepeatFilter problems = new RepeatFilter();

  /**
   * Creates a resolver. {@code bound} supplies the address that this process listens on, which may
   * be a wildcard.
   */
  SeedResolver(
      String name,
      SeedProviders providers,
      Supplier<InetSocketAddress> bound,
      Supplier<InetSocketAddress> advertised,
      Faults faults,
      Duration timeLimit) {
    this.providers = providers;
    this.bound = bound;
    this.advertised = advertised;
    this.faults = faults;
    this.timeLimit = timeLimit;
    owned = new OwnedThreads("paceline-" + name + "-resolver");
    int size = THREADS_FOR_HOSTS + providers.byName().size();
    threads =
        new ThreadPoolExecutor(
            size,
            size,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING_LOOKUPS),
            owned);
    threads.allowCoreThreadTimeOut(true);
  }

  /** See {@link NettyDriver#beforeDialing}. */
  void observe(BiConsumer<String, List<InetAddress>> value) {
    observer = value;
  }

  /**
   * Resolves a seed asynchronously and passes the possibly empty result to {@code then} on an
   * arbitrary thread.
   */
  void resolve(String seed, Consumer<Found> then) {
    lookup(seed)
        .whenComplete(
            (found, failure) -> {
              if (failure != null) {
                onFailure(seed, failure);
              }
              then.accept(failure == null ? found : Found.NOTHING);
            });
  }

  /**
   * Returns the seed's in-flight lookup, starting one if necessary. Even after a timeout, no new
   * lookup starts until the old lookup's thread has finished with it.
   */
  private synchronized CompletableFuture<Found> lookup(String seed) {
    Lookup lookup = running.get(seed);
    if (lookup == null) {
      lookup = new Lookup(seed);
      try {
        SharedThreads.handOver(threads, lookup);
      } catch (RejectedExecutionException _) {
        if (!threads.isShutdown()) {
          faults.count(
              "too many pending seed lookups",
              DisplayText.excerpt(seed),
              "",
              "check whether DNS or a seed provider hangs");
        }
        return CompletableFuture.completedFuture(Found.NOTHING);
      }
      running.put(seed, lookup);
      SharedThreads.failAfter(timeLimit, lookup.result).exceptionally(lookup::interrupt);
    }
    return lookup.result;
  }

  /** A single call to a seed provider. */
  private final class Lookup implements Runnable {
    final CompletableFuture<Found> result = new CompletableFuture<>();
    private final String seed;
    private @Nullable Thread thread; // guarded by the resolver

    Lookup(String seed) {
      this.seed = seed;
    }

    @Override
    public void run() {
      runOn(Thread.currentThread());
      try {
        Found found = result.isDone() ? Found.NOTHING : find(seed);
        runOn(null);
        result.complete(found);
        // Catch everything, because providers are application code.
      } catch (Exception | Error e) {
        runOn(null);
        result.completeExceptionally(e);
      }
    }

    private void runOn(@Nullable Thread current) {
      synchronized (SeedResolver.this) {
        thread = current;
        if (current == null) {
          running.remove(seed, this);
        }
      }
    }

    Found interrupt(Throwable timeout) {
      synchronized (SeedResolver.this) {
        if (thread != null) {
          thread.interrupt();
        }
      }
      return Found.NOTHING;
    }
  }

  private Found find(String seed) throws Exception {
    List<String> entries = providers.get(seed).seeds(advertised.get());
    List<PeerAddress> others = new ArrayList<>();
    List<InetAddress> all = new ArrayList<>();
    boolean local = false;
    for (String entry : limited(seed, requireNonNull(entries, "the provider returned null"))) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      for (PeerAddress address : addresses(seed, entry)) {
        all.add(address.ip());
        if (isLocal(address)) {
          local = true;
        } else {
          others.add(address);
          local |= isOtherAddressOfHost(address);
        }
      }
    }
    observer.accept(seed, all);
    return new Found(limited(seed, others), local);
  }

  /** Caps the list's size, sampling at random so that every element is eventually tried. */
  private <T> List<T> limited(String seed, List<T> all) {
    if (all.size() <= MAX_ADDRESSES) {
      return all;
    }
    report(seed, "too many seeds", "using " + MAX_ADDRESSES + " of " + all.size() + "; list fewer");
    List<T> shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled);
    return new ArrayList<>(shuffled.subList(0, MAX_ADDRESSES));
  }

  /**
   * Resolves a single seed entry. The entry is never logged, because it may come from a command's
   * output and could contain a secret.
   */
  private List<PeerAddress> addresses(String seed, @Nullable String entry) {
    List<PeerAddress> addresses = new ArrayList<>();
    try {
      HostAndPort parsed = HostAndPort.parse(entry == null ? "" : entry, providers.defaultPort());
      for (InetAddress ip :
          usable(List.of(InetAddress.getAllByName(parsed.host())), bound.get().getAddress())) {
        addresses.add(new PeerAddress(ip, parsed.port()));
      }
    } catch (IllegalArgumentException _) {
      report(seed, "malformed seed", "skipping an entry; each must be HOST or HOST:PORT");
    } catch (UnknownHostException _) {
      log.debug("could not resolve a host of seed \"{}\"", DisplayText.excerpt(seed));
    }
    return addresses;
  }

  /**
   * Filters a dual-stack host's addresses down to the family that this process is bound to, since
   * it cannot ping the other family.
   */
  static List<InetAddress> usable(List<InetAddress> resolved, InetAddress bound) {
    List<InetAddress> sameFamily =
        resolved.stream()
            .filter(ip -> ip.getAddress().length == bound.getAddress().length)
            .toList();
    return bound.isAnyLocalAddress() || sameFamily.isEmpty() ? resolved : sameFamily;
  }

  private boolean isLocal(PeerAddress address) throws SocketException {
    InetSocketAddress listening = bound.get();
    InetAddress ip = address.ip();
    if (address.port() != listening.getPort()) {
      return false;
    }
    return listening.getAddress().isAnyLocalAddress()
        ? ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null
        : ip.equals(listening.getAddress());
  }

  /**
   * Returns whether an address refers to this host and port but not to the interface that this
   * process is bound to. For example, Debian maps the host's own name to 127.0.1.1. Such an address
   * identifies this node as a seed, but is still contacted in case another process is listening on
   * it.
   */
  private boolean isOtherAddressOfHost(PeerAddress address) throws SocketException {
    InetSocketAddress listening = bound.get();
    InetAddress ip = address.ip();
    return address.port() == listening.getPort()
        && !listening.getAddress().isLoopbackAddress()
        && (ip.isLoopbackAddress()
            || ip.isAnyLocalAddress()
            || NetworkInterface.getByInetAddress(ip) != null);
  }

  private void onFailure(String seed, Throwable failure) {
    if (!threads.isShutdown()) {
      boolean late = failure instanceof TimeoutException && failure.getMessage() == null;
      String cause = late ? "no result within " + timeLimit.toSeconds() + " s" : failure.toString();
      report(seed, "seed provider failed", "check that provider; retrying: " + cause);
    }
  }

  /** Counts a problem, and logs it unless it is known. */
  private void report(String seed, String kind, String detail) {
    faults.countOnly(kind);
    if (problems.isNew(List.of(seed, kind), System.nanoTime())) {
      log.warn("{} ({}); {}", kind, DisplayText.excerpt(seed), DisplayText.excerpt(detail));
    }
  }

  /**
   * Stops all lookups and providers. Native DNS lookups cannot be interrupted, so they are left to
   * finish on their daemon threads.
   */
  @Override
  public void close() {
    threads.shutdownNow();
    List<Lookup> abandoned;
    synchronized (this) {
      abandoned = List.copyOf(running.values());
    }
    // Complete the abandoned lookups to cancel their timeouts.
    abandoned.forEach(lookup -> lookup.result.complete(Found.NOTHING));
    providers.byName().forEach((name, each) -> owned.newThread(() -> stop(name, each)).start());
    owned.join(Duration.ofSeconds(1));
  }

  private static void stop(String name, SeedProvider provider) {
    try {
      provider.onStop();
    } catch (Exception e) {
      log.warn(
          "could not stop seed provider {}: {}",
          DisplayText.excerpt(name),
          DisplayText.excerpt(e.toString()));
    }
  }
}
