package io.paceline.gossip.internal.node;

import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.host.LocalAddress;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors this host for address changes, such as a new DHCP lease. A node bound to a wildcard
 * address advertises the new address; a node bound to an interface's address also starts listening
 * on it. Explicitly configured addresses never change.
 *
 * <p>An address is replaced only when the host loses it. If a wildcard-bound node was advertising
 * an address on the default route, the replacement must be on the default route too. Otherwise,
 * unplugging a network cable could make the node switch to a container bridge address that no peer
 * can reach.
 */
public final class AddressMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AddressMonitor.class);
  private static final long INTERVAL_SECONDS = 5;

  private final Optional<InetSocketAddress> advertise;
  private final Optional<String> network;
  private final Predicate<InetAddress> allowed;
  private final NettyDriver driver;
  private final NodeEvents events;
  private final OwnedThreads thread;
  private final LoggingScheduler executor;

  private boolean onDefaultRoute; // confined to the monitor thread after start()
  private boolean warned;

  /**
   * Creates a monitor.
   *
   * @param advertise the configured advertise address
   * @param network the interface or CIDR block to monitor
   * @param allowed tests whether an address is on the allow-list
   */
  public AddressMonitor(
      String nodeName,
      Optional<InetSocketAddress> advertise,
      Optional<String> network,
      Predicate<InetAddress> allowed,
      NettyDriver driver,
      NodeEvents events) {
    this.advertise = advertise;
    this.network = network;
    this.allowed = allowed;
    this.driver = driver;
    this.events = events;
    this.thread = new OwnedThreads("paceline-" + nodeName + "-addresses");
    this.executor = new LoggingScheduler(thread);
  }

  /**
   * Chooses the initial advertised address.
   *
   * @throws IOException if this host has no usable address
   */
  public PeerAddress choose() throws IOException {
    PeerAddress chosen = AdvertisedAddress.choose(advertise, driver.address(), allowed);
    onDefaultRoute = AdvertisedAddress.isOnDefaultRoute(chosen.ip());
    return chosen;
  }

  /** Starts monitoring if the address can change. */
  public void start() {
    if (network.isPresent() || (isWildcard() && advertise.isEmpty())) {
      executor.scheduleWithFixedDelay(
          this::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }
  }

  private boolean isWildcard() {
    return driver.address().getAddress().isAnyLocalAddress();
  }

  private void check() {
    PeerAddress advertised = PeerAddress.of(events.state().localMember().address());
    InetAddress watched = isWildcard() ? advertised.ip() : driver.address().getAddress();
    try {
      if (LocalAddress.all().contains(watched)) {
        warned = false;
      } else {
        replace(watched, advertised);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("could not follow this host's address; retrying in {} s", INTERVAL_SECONDS, e);
    }
  }

  private void replace(InetAddress lost, PeerAddress advertised) throws IOException {
    Optional<InetAddress> found = find();
    if (found.isEmpty()) {
      if (!warned) {
        LOG.warn(
            "this host has lost the address {}; waiting for another one", DisplayText.of(lost));
      }
      warned = true;
      return;
    }
    InetAddress next = found.get();
    LOG.info(
        "this host has lost the address {}; using {}", DisplayText.of(lost), DisplayText.of(next));
    if (!isWildcard()) {
      driver.rebind(next);
    }
    if (advertised.ip().equals(lost)) {
      driver.command(new Command.Advertise(new PeerAddress(next, advertised.port())), () -> null);
    }
  }

  private Optional<InetAddress> find() throws IOException {
    if (network.isPresent()) {
      return LocalAddress.findPresent(network.get());
    }
    Optional<InetAddress> found =
        AdvertisedAddress.find(driver.address(), allowed)
            .filter(ip -> !onDefaultRoute || AdvertisedAddress.isOnDefaultRoute(ip));
    found.ifPresent(ip -> onDefaultRoute = AdvertisedAddress.isOnDefaultRoute(ip));
    return found;
  }

  @Override
  public void close() {
    executor.shutdownNow();
    thread.join(Duration.ofSeconds(5));
  }
}
