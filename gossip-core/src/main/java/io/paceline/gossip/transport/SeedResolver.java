package io.paceline.gossip.transport;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.concurrent.OwnedThreads;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.common.validation.DisplayText;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.message.PeerAddress;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the provider of a seed for its entries, and looks up their addresses. The resolver has its
 * own threads, because providers block, and so does the JVM's resolver. A seed occupies one thread
 * at most, so a hung lookup does not delay the others. Idle threads exit. The JVM itself caches DNS
 * results for 30 seconds, unless {@code networkaddress.cache.ttl} says otherwise.
 */
public final class SeedResolver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SeedResolver.class);

  static final Duration TIME_LIMIT = Duration.ofSeconds(30);
  static final int ADDRESSES_MAX = 1024;

  private static final int THREADS_FOR_HOSTS = 4;
  private static final int WAITING_MAX = 1024;
  private static final long IDLE_SECONDS = 5;

  /**
   * The result of resolving a seed.
   *
   * @param others addresses that lead to other processes
   * @param local whether the seed also has an address that leads back to this process. That address
   *     need not be the advertised one, because a host has several addresses, and a name often
   *     lists its IPv4 and IPv6 address
   */
  public record Found(List<PeerAddress> others, boolean local) {
    static final Found NOTHING = new Found(List.of(), false);

    /**
     * Returns all addresses, with the advertised one in place of those that lead back to this
     * process.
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

  // guarded by this
  private final Map<String, Lookup> running = new HashMap<>();
  private final Map<String, TokenBucket> logsByProvider = new HashMap<>();

  /**
   * Creates a resolver that treats every seed as a host, and assumes that no seed refers to this
   * process.
   */
  public SeedResolver(String name, Faults faults) {
    this(
        name,
        SeedProviders.NONE,
        () -> new InetSocketAddress(0),
        () -> new InetSocketAddress(0),
        faults,
        TIME_LIMIT);
  }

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
            new LinkedBlockingQueue<>(WAITING_MAX),
            owned);
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Resolves a seed, and passes the addresses to {@code then} on an arbitrary thread. The list of
   * addresses may be empty.
   */
  public void resolve(String seed, Consumer<Found> then) {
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
   * Returns the running lookup of a seed, or starts one. A lookup that has timed out remains the
   * seed's current one until its thread returns.
   */
  private synchronized CompletableFuture<Found> lookup(String seed) {
    Lookup lookup = running.get(seed);
    if (lookup == null) {
      lookup = new Lookup(seed);
      try {
        threads.execute(lookup);
      } catch (RejectedExecutionException e) {
        if (!threads.isShutdown()) {
          faults.count("too many pending seed lookups", DisplayText.excerpt(seed), "");
        }
        return CompletableFuture.completedFuture(Found.NOTHING);
      }
      running.put(seed, lookup);
      SharedThreads.failAfter(timeLimit, lookup.result).exceptionally(lookup::interrupt);
    }
    return lookup.result;
  }

  /** One call of a provider. */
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
      } catch (Exception | Error e) { // a provider is application code, and may throw anything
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
    boolean local = false;
    for (String entry : limited(seed, requireNonNull(entries, "the provider returned null"))) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      for (PeerAddress address : addresses(seed, entry)) {
        if (isLocal(address)) {
          local = true;
        } else {
          others.add(address);
          local |= isOtherAddressOfHost(address);
        }
      }
    }
    return new Found(limited(seed, others), local);
  }

  /** Returns a random sample of a long list, so that every element is chosen eventually. */
  private <T> List<T> limited(String seed, List<T> all) {
    if (all.size() <= ADDRESSES_MAX) {
      return all;
    }
    report(seed, "too many seeds", "using " + ADDRESSES_MAX + " of " + all.size());
    List<T> shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled);
    return new ArrayList<>(shuffled.subList(0, ADDRESSES_MAX));
  }

  /**
   * Resolves one entry of a seed. The entry is never logged, because a command may print anything,
   * even a secret.
   */
  private List<PeerAddress> addresses(String seed, @Nullable String entry) {
    List<PeerAddress> addresses = new ArrayList<>();
    try {
      HostAndPort parsed = HostAndPort.parse(entry == null ? "" : entry, providers.defaultPort());
      for (InetAddress ip :
          usable(List.of(InetAddress.getAllByName(parsed.host())), bound.get().getAddress())) {
        addresses.add(new PeerAddress(ip, parsed.port()));
      }
    } catch (IllegalArgumentException e) {
      report(seed, "malformed seed", "skipping an entry that is not HOST or HOST:PORT");
    } catch (UnknownHostException e) {
      LOG.debug("could not resolve a host of seed \"{}\"", DisplayText.excerpt(seed));
    }
    return addresses;
  }

  /**
   * Reduces the addresses of a dual-stack name to the family that this process is bound to, because
   * the process cannot ping addresses of the other family.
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
   * Returns whether an address refers to this host and port, although this process is bound to
   * another interface. Debian maps the host's own name to 127.0.1.1, for example. Such an address
   * marks this node as a seed. It is still dialed, because a second process may listen there.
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
      report(seed, "seed provider failed", "retrying: " + cause);
    }
  }

  /**
   * Counts a problem. At most one problem is logged per minute for each provider, and one for all
   * plain hosts together.
   */
  private synchronized void report(String seed, String kind, String detail) {
    faults.countOnly(kind);
    String source = providers.byName().containsKey(seed) ? seed : "";
    if (logsByProvider
        .computeIfAbsent(source, unused -> TokenBucket.onePer(Duration.ofMinutes(1)))
        .tryTake(System.nanoTime())) {
      LOG.warn("{} ({}); {}", kind, DisplayText.excerpt(seed), DisplayText.excerpt(detail));
    }
  }

  /**
   * Stops the lookups and the providers. A lookup inside the operating system cannot be
   * interrupted, so lookups run on daemon threads.
   */
  @Override
  public void close() {
    threads.shutdownNow();
    List<Lookup> abandoned;
    synchronized (this) {
      abandoned = List.copyOf(running.values());
    }
    abandoned.forEach(lookup -> lookup.result.complete(Found.NOTHING)); // ends its timer
    providers.byName().forEach((name, each) -> owned.newThread(() -> stop(name, each)).start());
    owned.join(Duration.ofSeconds(1));
  }

  private static void stop(String name, SeedProvider provider) {
    try {
      provider.onStop();
    } catch (Exception e) {
      LOG.warn(
          "could not stop seed provider {}: {}",
          DisplayText.excerpt(name),
          DisplayText.excerpt(e.toString()));
    }
  }
}
