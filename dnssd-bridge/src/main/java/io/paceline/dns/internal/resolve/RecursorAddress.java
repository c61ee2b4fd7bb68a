package io.paceline.dns.internal.resolve;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.dns.DnsConfig;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The address of a configured recursor. A host name is re-resolved in the background while it is in
 * use. Queries never wait for that lookup, because the system resolver may point back at this
 * server. A failed lookup keeps the last address. Thread-safe.
 */
final class RecursorAddress {
  private static final Logger log = LoggerFactory.getLogger(RecursorAddress.class);

  /** The refresh interval. Most lookups hit the JVM's DNS cache, which defaults to 30 seconds. */
  static final long LOOKUP_INTERVAL_NANOS = 5_000_000_000L;

  private final HostAndPort server;
  private final Function<HostAndPort, InetSocketAddress> resolver;
  private final Executor background;
  private final AtomicBoolean lookingUp = new AtomicBoolean();

  private volatile InetSocketAddress address;
  private volatile long lookedUpNanos;

  /** Creates the address, blocking until the first lookup completes. */
  RecursorAddress(
      HostAndPort server,
      Function<HostAndPort, InetSocketAddress> resolver,
      Executor background,
      long nowNanos) {
    this.server = server;
    this.resolver = resolver;
    this.background = background;
    this.address = resolver.apply(server);
    this.lookedUpNanos = nowNanos;
    if (address.isUnresolved()) {
      log.warn(
          "could not resolve the recursor {}; retrying when it is needed; check the name, or use an IP address",
          server);
    }
  }

  static RecursorAddress of(String text) {
    return new RecursorAddress(
        HostAndPort.parse(text, DnsConfig.RECURSOR_PORT),
        server -> new InetSocketAddress(server.host(), server.port()),
        SharedThreads.EXECUTOR,
        System.nanoTime());
  }

  /** Returns the last known address, or empty if the name has never resolved. Never blocks. */
  Optional<InetSocketAddress> get(long nowNanos) {
    boolean due = nowNanos - lookedUpNanos >= LOOKUP_INTERVAL_NANOS && !server.isIpAddress();
    if (due && lookingUp.compareAndSet(false, true)) {
      lookedUpNanos = nowNanos;
      background.execute(this::lookUp);
    }
    return Optional.of(address).filter(known -> !known.isUnresolved());
  }

  private void lookUp() {
    try {
      InetSocketAddress found = resolver.apply(server);
      if (!found.isUnresolved()) {
        address = found;
      }
    } finally {
      lookingUp.set(false);
    }
  }
}
