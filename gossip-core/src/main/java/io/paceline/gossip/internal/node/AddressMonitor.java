package io.paceline.gossip.internal.node;

import static java.util.Objects.requireNonNull;

import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.net.HostAddress;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.SeedKind;
import io.paceline.gossip.internal.host.LocalAddress;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the advertised address, and follows changes such as a new DHCP lease. A node bound to a
 * wildcard address advertises what {@link AdvertisedAddress} selects. A node bound to an
 * interface's address moves when the host loses that address. Explicitly configured addresses never
 * change. Thread-safe.
 */
final class AddressMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AddressMonitor.class);
  private static final long INTERVAL_SECONDS = 5;

  private final Optional<InetSocketAddress> advertise;
  private final Optional<String> network;
  private final Predicate<InetAddress> allowed;
  private final NettyDriver driver;
  private final OwnedThreads thread;
  private final LoggingScheduler executor;

  // guarded by this
  private final AdvertisedAddress automatic = new AdvertisedAddress();
  private @Nullable PeerAddress current;
  private final RepeatFilter failures = new RepeatFilter();
  private boolean warned;

  /**
   * Creates a monitor.
   *
   * @param advertise the configured advertise address
   * @param network the interface or CIDR block to monitor
   * @param allowed tests whether an address is on the allow-list
   */
  AddressMonitor(
      String nodeName,
      Optional<InetSocketAddress> advertise,
      Optional<String> network,
      Predicate<InetAddress> allowed,
      NettyDriver driver) {
    this.advertise = advertise;
    this.network = network;
    this.allowed = allowed;
    this.driver = driver;
    this.thread = new OwnedThreads("paceline-" + nodeName + "-addresses");
    this.executor = new LoggingScheduler(thread);
  }

  /**
   * Chooses the initial advertised address.
   *
   * @param seeds the configured seeds, each as {@code HOST:PORT}
   * @param others the hosts whose routes count if no seed has one
   * @throws IOException if this host has no usable address
   */
  synchronized PeerAddress choose(List<String> seeds, List<InetAddress> others) throws IOException {
    int port = driver.address().getPort();
    if (isAutomatic()) {
      HostAddress host = host();
      current = new PeerAddress(automatic.first(host, seeds, others), port);
      log.info(
          "bound to all addresses; advertising {}, chosen from {}",
          DisplayText.of(current.ip()),
          host);
    } else {
      current = PeerAddress.of(advertise.orElse(driver.address())).withDefaultPort(port);
    }
    return current;
  }

  /** Takes the routes to these seeds into account, if they are known to belong to this cluster. */
  synchronized void track(Map<String, SeedKind> seeds) {
    seeds.forEach(
        (seed, kind) -> {
          if (kind != SeedKind.ONCE && kind != SeedKind.SHARED_LIST) {
            automatic.track(seed);
          }
        });
  }

  /** Replaces the hosts whose routes count if no seed has one. */
  synchronized void setOtherHosts(List<InetAddress> others) {
    if (isAutomatic()) {
      automatic.setOtherHosts(others);
      check();
    }
  }

  /** Starts monitoring if the address can change. */
  void start() {
    if (isAutomatic()) {
      driver.beforeDialing(this::onResolved);
    }
    if (network.isPresent() || isAutomatic()) {
      executor.scheduleWithFixedDelay(
          this::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }
  }

  private boolean isWildcard() {
    return driver.address().getAddress().isAnyLocalAddress();
  }

  private boolean isAutomatic() {
    return isWildcard() && advertise.isEmpty();
  }

  private HostAddress host() throws IOException {
    // The IPv6 wildcard also accepts IPv4, but not vice versa.
    boolean onlyIpv4 = driver.address().getAddress() instanceof Inet4Address;
    return HostAddress.among(allowed.and(ip -> !onlyIpv4 || ip instanceof Inet4Address));
  }

  private synchronized void onResolved(String seed, List<InetAddress> addresses) {
    automatic.onResolved(seed, addresses);
    check();
  }

  private synchronized void check() {
    PeerAddress advertised = requireNonNull(current);
    InetAddress watched = isWildcard() ? advertised.ip() : driver.address().getAddress();
    try {
      Optional<InetAddress> next = find(watched);
      if (next.isEmpty() && !warned) {
        log.warn(
            "this host has lost the address {}; waiting for another one; check its network",
            DisplayText.of(watched));
      }
      warned = next.isEmpty();
      if (next.isPresent() && !next.get().equals(watched)) {
        move(watched, next.get(), advertised);
      }
    } catch (IOException | RuntimeException e) {
      if (failures.isNew(e, System.nanoTime())) {
        log.warn(
            "could not follow this host's address; retrying every {} s: {}; if peers lose this member, restart it",
            INTERVAL_SECONDS,
            e.toString());
      }
    }
  }

  private Optional<InetAddress> find(InetAddress watched) throws IOException {
    if (isAutomatic()) {
      return automatic.next(host(), watched);
    }
    return HostAddress.all().contains(watched)
        ? Optional.of(watched)
        : LocalAddress.findPresent(network.orElseThrow());
  }

  private void move(InetAddress from, InetAddress to, PeerAddress advertised) throws IOException {
    log.info(
        "this host {} the address {}; using {}",
        HostAddress.all().contains(from) ? "does not reach its seeds from" : "has lost",
        DisplayText.of(from),
        DisplayText.of(to));
    if (!isWildcard()) {
      driver.rebind(to);
    }
    if (advertised.ip().equals(from)) {
      current = new PeerAddress(to, advertised.port());
      driver.command(new Command.Advertise(current), () -> null);
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
    thread.join(Duration.ofSeconds(5));
  }
}
