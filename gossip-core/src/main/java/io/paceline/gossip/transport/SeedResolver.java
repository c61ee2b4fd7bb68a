package io.paceline.gossip.transport;

import io.paceline.catalog.HostAndPort;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.validation.DisplayText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the addresses of seeds on threads of its own, because the JVM's resolver blocks, for
 * many seconds if a name server is unreachable. The threads end when there is nothing to look up.
 * The JVM itself caches what it found for 30 seconds, unless {@code networkaddress.cache.ttl} says
 * otherwise.
 */
public final class SeedResolver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SeedResolver.class);
  private static final int THREADS_MAX = 4;
  private static final int WAITING_MAX = 1024;
  private static final int ADDRESSES_MAX = 1024;
  private static final long IDLE_SECONDS = 5;

  /**
   * What was found for a seed.
   *
   * @param others addresses that lead to other processes
   * @param local whether there is also one that leads back to this process. It need not be the
   *     advertised one: a host has several, and a name often lists its IPv4 and IPv6 address
   */
  public record Found(List<PeerAddress> others, boolean local) {
    static final Found NOTHING = new Found(List.of(), false);

    /** All of them, the advertised address in place of each that leads back to this process. */
    List<PeerAddress> addresses(PeerAddress advertised) {
      List<PeerAddress> all = new ArrayList<>(others);
      if (local) {
        all.add(advertised);
      }
      return all;
    }
  }

  private final Supplier<InetSocketAddress> bound;
  private final OwnedThreads owned;
  private final ThreadPoolExecutor threads;

  /**
   * @param bound where this process listens, perhaps on a wildcard address
   */
  public SeedResolver(String nodeName, Supplier<InetSocketAddress> bound) {
    this.bound = bound;
    owned = new OwnedThreads("paceline-" + nodeName + "-resolver");
    threads =
        new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_MAX),
            owned);
    threads.allowCoreThreadTimeOut(true);
  }

  /** Hands the addresses to {@code then} on some thread, none if there are none. */
  public void resolve(String seed, Consumer<Found> then) {
    try {
      threads.execute(() -> then.accept(find(seed)));
    } catch (RejectedExecutionException e) {
      LOG.warn(
          "could not resolve seed \"{}\"; retrying later: too many pending lookups",
          DisplayText.excerpt(seed));
      then.accept(Found.NOTHING);
    }
  }

  private Found find(String seed) {
    HostAndPort parsed = HostAndPort.parse(seed, PeerAddress.DEFAULT_PORT);
    try {
      List<PeerAddress> others = new ArrayList<>();
      boolean local = false;
      for (InetAddress ip : InetAddress.getAllByName(parsed.host())) {
        if (parsed.port() == bound.get().getPort() && isLocal(ip)) {
          local = true;
        } else if (others.size() < ADDRESSES_MAX) {
          others.add(new PeerAddress(ip, parsed.port()));
        }
      }
      return new Found(others, local);
    } catch (UnknownHostException | SocketException e) {
      LOG.debug("could not resolve seed \"{}\"", DisplayText.excerpt(seed), e);
      return Found.NOTHING;
    }
  }

  private boolean isLocal(InetAddress ip) throws SocketException {
    InetAddress listening = bound.get().getAddress();
    return listening.isAnyLocalAddress()
        ? ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null
        : ip.equals(listening);
  }

  /** A lookup inside the operating system cannot be interrupted; its thread is a daemon. */
  @Override
  public void close() {
    threads.shutdownNow();
    owned.join(Duration.ofSeconds(1));
  }
}
