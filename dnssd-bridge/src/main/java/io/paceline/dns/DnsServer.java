package io.paceline.dns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.common.validation.DisplayText;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.server.UnicastServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A DNS server that answers queries from a {@link ServiceCatalog}. It supports Consul-style names,
 * DNS service discovery and reverse lookups, and stores no records of its own. It listens on the
 * same port for UDP and TCP.
 *
 * <p>If a service is registered with a host name, the server resolves that name. Servers for the
 * same catalog share a cache memory budget, but no other state.
 *
 * <p>Thread-safe. The server uses daemon threads.
 */
public final class DnsServer implements AutoCloseable {
  private final UnicastServer server;
  private final InetSocketAddress address;

  private DnsServer(UnicastServer server) {
    this.server = server;
    this.address = server.address();
  }

  /** Returns a builder for a server that answers from the given catalog. */
  public static Builder builder(ServiceCatalog catalog) {
    return new Builder(catalog);
  }

  /** Returns the bound UDP and TCP address, with the actual port if port 0 was configured. */
  public InetSocketAddress address() {
    return address;
  }

  /**
   * Stops the server immediately. When this method returns, all its threads have exited and all its
   * sockets are closed. The catalog stays open. Idempotent.
   */
  @Override
  public void close() {
    server.close();
  }

  @Override
  public String toString() {
    return "DnsServer[" + DisplayText.of(address) + "]";
  }

  /**
   * A builder for {@link DnsServer}. Settings are named after the agent's options, without the
   * {@code dns} prefix. Values are validated by {@link #start}. Not thread-safe.
   *
   * <p>TTLs are whole seconds. They default to zero, as in Consul, so clients see changes
   * immediately.
   */
  public static final class Builder {
    private final CatalogFront catalog;
    private final DnsConfig.Builder config = DnsConfig.builder();
    private final Map<String, Duration> serviceTtls = new LinkedHashMap<>();

    private Builder(ServiceCatalog catalog) {
      this.catalog = CatalogFront.of(catalog);
    }

    /**
     * Sets the address to listen on: {@code HOST[:PORT]}, {@code PORT} for 127.0.0.1, or {@code
     * :PORT} for all addresses. A host name is resolved immediately. Port 0 selects a port that is
     * free for both UDP and TCP. Default: port 8600 on loopback.
     *
     * @throws IllegalArgumentException if the address is malformed
     */
    public Builder bind(String address) {
      String text = address.matches("\\d+") ? "127.0.0.1:" + address : address;
      HostAndPort local = HostAndPort.parseLocal(text, DnsConfig.DEFAULT_PORT);
      config.bind(
          local.host().isEmpty()
              ? new InetSocketAddress(local.port())
              : new InetSocketAddress(local.host(), local.port()));
      return this;
    }

    /**
     * Sets the local node's name in the catalog. The node's address is advertised as the name
     * server address. By default, the bound address is advertised.
     */
    public Builder node(String name) {
      config.node(name);
      return this;
    }

    /** Sets the datacenter to use for names that do not specify one. Default: {@code dc1}. */
    public Builder dc(String name) {
      config.dc(name);
      return this;
    }

    /**
     * Sets one or more domains for Consul-style names. Additional domains get the same answers as
     * the first (Consul: {@code alt_domain}). Default: {@code consul}.
     */
    public Builder domain(String... domains) {
      config.domains(List.of(domains));
      return this;
    }

    /**
     * Sets the domains that are dedicated to DNS service discovery (RFC 6763). Default: {@code
     * dnssd} under the first domain, so that one forwarding rule covers both.
     */
    public Builder browsingDomain(String... domains) {
      config.browsingDomains(List.of(domains));
      return this;
    }

    /**
     * Sets the reverse zones that this server owns, such as {@code 10.in-addr.arpa}. Reverse
     * queries for addresses in the catalog are answered even without a zone. Default: none.
     */
    public Builder reverseZone(String... zones) {
      config.reverseZones(List.of(zones));
      return this;
    }

    /**
     * Sets whether to omit instances in the warning state as well as critical ones. Default: false.
     */
    public Builder onlyPassing(boolean on) {
      config.onlyPassing(on);
      return this;
    }

    /** Sets the TTL for node address and TXT records. */
    public Builder nodeTtl(Duration ttl) {
      config.nodeTtl(ttl);
      return this;
    }

    /**
     * Sets the TTL for a service. A name that ends in {@code *} matches all services with that
     * prefix. An exact match takes precedence, followed by the longest matching prefix.
     */
    public Builder serviceTtl(String service, Duration ttl) {
      serviceTtls.put(requireNonNull(service, "service"), requireNonNull(ttl, "ttl"));
      return this;
    }

    /** Sets the TTL of NXDOMAIN and NODATA responses (RFC 2308). */
    public Builder negativeTtl(Duration ttl) {
      config.negativeTtl(ttl);
      return this;
    }

    /**
     * Sets whether to serve stale data. Stale responses carry the "Stale Answer" extended error
     * (RFC 8914). If false, the server returns SERVFAIL instead. Default: true.
     */
    public Builder allowStale(boolean allowed) {
      config.allowStale(allowed);
      return this;
    }

    /**
     * Sets how long stale data is served. After that, queries get SERVFAIL. Default: ten years, as
     * in Consul.
     */
    public Builder maxStale(Duration time) {
      config.maxStale(time);
      return this;
    }

    /**
     * Sets up to 8 upstream resolvers, each as {@code HOST[:PORT]}, which are tried in order. Every
     * client can use them, so restrict access with a firewall. By default, queries for other
     * domains are refused.
     */
    public Builder recursor(String... servers) {
      config.recursors(List.of(servers));
      return this;
    }

    /**
     * Limits the number of records per type in a response; 0 means no limit. If there are more
     * records, each client gets a stable subset. Default: 100, which matches BIND's default limit.
     */
    public Builder recordLimit(int count) {
      config.recordLimit(count);
      return this;
    }

    /**
     * Sets whether a service's TXT records include instance tags and metadata. Enabling this
     * exposes them to any client that can reach the server. Default: false.
     */
    public Builder txtTagsAndMeta(boolean on) {
      config.txtTagsAndMeta(on);
      return this;
    }

    /**
     * Limits how many UDP responses per second each event loop sends to a single IPv4 /24 or IPv6
     * /56; 0 means no limit. Clients over the limit are told to use TCP. Clients with a private
     * address or a valid cookie are exempt. Default: 1,000.
     */
    public Builder rateLimit(int count) {
      config.rateLimit(count);
      return this;
    }

    /**
     * Starts a server, which is ready for queries when this method returns.
     *
     * @throws IllegalArgumentException if a setting is invalid, or a zone is configured twice
     * @throws IllegalStateException if a required library is missing from the class path
     * @throws IOException if the server cannot listen on its address
     */
    public DnsServer start() throws IOException {
      return new DnsServer(UnicastServer.start(config.serviceTtls(serviceTtls).build(), catalog));
    }
  }
}
