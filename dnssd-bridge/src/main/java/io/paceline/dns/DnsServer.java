package io.paceline.dns;

import static java.util.Objects.requireNonNull;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.common.concurrent.OwnedThreads;
import io.paceline.common.memory.HeapBudget;
import io.paceline.common.validation.RequiredLibraries;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.dns.query.DnsCounters;
import io.paceline.dns.query.QueryProcessor;
import io.paceline.dns.query.ResponseCache;
import io.paceline.dns.query.ResponseRateLimit;
import io.paceline.dns.server.Listeners;
import io.paceline.dns.server.NettyTransport;
import io.paceline.dns.server.ServerLoop;
import io.paceline.dns.update.UpdateProcessor;
import io.paceline.dns.wire.EdnsWriter;
import io.paceline.dns.wire.ServerCookies;
import io.paceline.dns.zone.DnsResponder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A DNS server that answers queries from a {@link ServiceCatalog}. It serves Consul's names, DNS
 * service discovery and reverse names, and holds no records of its own. It listens for UDP and TCP
 * on one port, and optionally for TLS on another.
 *
 * <p>The server resolves the host names that services are registered at. If recursors are
 * configured, it forwards queries for names outside its zones. Servers share no state, except that
 * those of one catalog share the memory for their caches.
 *
 * <p>Thread-safe. The server uses daemon threads.
 */
public final class DnsServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DnsServer.class);

  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

  private final OwnedThreads threads = numberedThreads();
  private final DnsCounters counters = new DnsCounters();
  private final List<ServerLoop> loops = new ArrayList<>();

  private final DnsConfig config;
  private final ServiceCatalog catalog;
  private final NettyTransport transport;
  private final DnsResponder responder;
  private final ResponseCache cache;
  private final HeapBudget heap;

  private final Listeners listeners;
  private final @Nullable UpdateProcessor updates;
  private final Optional<Listeners> tlsListeners;

  private DnsServer(
      DnsConfig config,
      ServiceCatalog catalog,
      @Nullable ServiceRegistry registry,
      NettyTransport transport)
      throws IOException {
    this.config = config;
    this.catalog = catalog;
    this.transport = transport;
    this.heap = CatalogFront.of(catalog).heap();
    this.cache = ResponseCache.of(heap);
    this.responder = new DnsResponder(config);
    this.updates =
        registry != null && !config.updates().keys().isEmpty()
            ? new UpdateProcessor(config, responder, catalog, registry, counters, threads)
            : null;
    var cookies = new ServerCookies(new SecureRandom(), Instant.now().getEpochSecond());
    var edns =
        new EdnsWriter(
            cookies, config.responses().udpPayloadMax(), config.clientLimits().idleTimeout());
    try {
      listeners =
          Listeners.open(config, transport, addLoops(edns, transport.isBatched()), counters, heap);
      tlsListeners =
          config.tls().isEmpty() ? Optional.empty() : Optional.of(listen(config.tls().get(), edns));
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** TLS has its own event loops, so that no UDP query waits for a handshake or a file. */
  private Listeners listen(DnsTlsConfig tls, EdnsWriter edns) throws IOException {
    return Listeners.openTls(
        tls, transport, addLoops(edns.overTls(tls.idleTimeout()), false), counters, heap);
  }

  private List<ServerLoop> addLoops(EdnsWriter edns, boolean isBatched) {
    int first = loops.size();
    for (int i = 0; i < config.eventLoops(); i++) {
      var rateLimit = ResponseRateLimit.of(config.clientLimits(), new SecureRandom());
      var processor =
          new QueryProcessor(
              responder, catalog, cache, config, edns, counters, rateLimit, new SplittableRandom());
      loops.add(new ServerLoop(config, threads, transport, processor, updates, isBatched));
    }
    return List.copyOf(loops.subList(first, loops.size()));
  }

  /**
   * Starts a server, which is ready for queries when this method returns.
   *
   * @throws java.net.BindException if the server cannot listen on a configured address
   * @throws IllegalArgumentException if there are update keys, which need a registry
   * @throws IllegalStateException if a required library is missing from the class path
   * @throws IOException if a TLS file cannot be used
   */
  public static DnsServer start(DnsConfig config, ServiceCatalog catalog) throws IOException {
    return start(config, catalog, bestTransport());
  }

  /**
   * Starts a server that also registers services, if {@link DnsConfig#updates} has keys.
   *
   * @param registry the registry of {@link DnsConfig#node}. The catalog must show its services
   * @throws java.net.BindException if the server cannot listen on a configured address
   * @throws IllegalArgumentException if there are update keys and no node is configured
   * @throws IllegalStateException if a required library is missing from the class path
   */
  public static DnsServer start(DnsConfig config, ServiceCatalog catalog, ServiceRegistry registry)
      throws IOException {
    return start(config, catalog, requireNonNull(registry, "registry"), bestTransport());
  }

  private static NettyTransport bestTransport() {
    RequiredLibraries.of("the DNS server")
        .requireNetty()
        .requireEpoll()
        .require("dnsjava", "dnsjava", "org.xbill.DNS.Name");
    RequiredLibraries.requireHostResolver();
    return NettyTransport.best();
  }

  static DnsServer start(DnsConfig config, ServiceCatalog catalog, NettyTransport transport)
      throws IOException {
    return start(config, catalog, null, transport);
  }

  private static DnsServer start(
      DnsConfig config,
      ServiceCatalog catalog,
      @Nullable ServiceRegistry registry,
      NettyTransport transport)
      throws IOException {
    if (!config.updates().keys().isEmpty() && (registry == null || config.node().isEmpty())) {
      throw new IllegalArgumentException("update keys need a registry and the name of its node");
    }
    DnsServer server =
        OwnedThreads.startAside(() -> new DnsServer(config, catalog, registry, transport));
    log.info(
        "Serving DNS on {} for {}",
        NetUtil.toSocketAddressString(server.address()),
        config.domain());
    server
        .tlsAddress()
        .ifPresent(
            address ->
                log.info("Serving DNS over TLS on {}", NetUtil.toSocketAddressString(address)));
    return server;
  }

  /** Returns the bound UDP and TCP address, with the actual port if port 0 was configured. */
  public InetSocketAddress address() {
    return listeners.address();
  }

  /** Returns the bound address of DNS over TLS, if it is configured. */
  public Optional<InetSocketAddress> tlsAddress() {
    return tlsListeners.map(Listeners::address);
  }

  /**
   * Moves the UDP and TCP listeners to another IP address, on the same port. Use it when the host
   * has got a new address; a server that is bound to a wildcard does not need it. Open connections
   * stay open.
   *
   * @throws java.net.BindException if the server cannot listen on that address. Nothing is changed
   *     in that case
   */
  public void rebind(InetAddress ip) throws IOException {
    listeners.rebind(ip);
  }

  /**
   * Moves the listener for DNS over TLS, as {@link #rebind} does for UDP and TCP.
   *
   * @throws IllegalStateException if DNS over TLS is not configured
   */
  public void rebindTls(InetAddress ip) throws IOException {
    tlsListeners
        .orElseThrow(() -> new IllegalStateException("DNS over TLS is not configured"))
        .rebind(ip);
  }

  /** Returns the counters since the start. They are still available after {@link #close}. */
  public DnsStatistics statistics() {
    return DnsStatistics.of(counters);
  }

  /**
   * Stops the server immediately. When this method returns, all its threads have ended and all its
   * sockets are closed. Idempotent.
   */
  @Override
  public void close() {
    loops.forEach(loop -> loop.shutdown(CLOSE_MAX));
    if (updates != null) {
      updates.close();
    }
    if (!threads.ownsCurrentThread()) {
      threads.join(CLOSE_MAX);
    }
    cache.close();
  }

  private static OwnedThreads numberedThreads() {
    AtomicInteger number = new AtomicInteger();
    // Netty recycles buffers and other objects only on threads of this type
    return new OwnedThreads(
        task -> new FastThreadLocalThread(task, "paceline-dns-" + number.incrementAndGet()));
  }
}
