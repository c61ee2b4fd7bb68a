package io.paceline;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.failover.LinkedCatalog;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.concurrent.SharedThreads;
import io.paceline.consul.CatalogMirror;
import io.paceline.consul.status.ClusterMember;
import io.paceline.dns.DnsServer;
import io.paceline.dns.MdnsBridge;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.wan.WanConfig;
import io.paceline.wiring.MemberServiceCatalog;
import io.paceline.wiring.Parts;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A member of a gossip cluster, with a DNS server, multicast DNS and Consul if they are configured.
 * All of them use one {@link #catalog}.
 *
 * <pre>{@code
 * try (Paceline paceline =
 *     Paceline.builder()
 *         .gossip(GossipConfig.lan("web-1").seeds("127.0.0.1:7947").build())
 *         .dns(DnsConfig.builder().build())
 *         .start()) {
 *   paceline.registry().register(ServiceInstance.builder("web").port(8080).build()).join();
 * }
 * }</pre>
 *
 * <p>It starts in two steps. {@link Builder#prepare} binds the ports and only reads. {@link #start}
 * then shows the member on the link, in Consul and to its peers. So a process that cannot start
 * leaves nothing behind. The parts are closed in the opposite order. Thread-safe.
 */
public final class Paceline implements AutoCloseable {
  /** The datacenter of a member without the tag {@code dc}; it is Consul's default. */
  public static final String DEFAULT_DATACENTER = "dc1";

  private static final String DATACENTER_TAG = "dc";

  private final Parts parts = new Parts();
  private final String datacenter;
  private final GossipNode node;
  private final Optional<ConsulIntegration> consul;
  private final ServiceCatalog catalog;
  private final Optional<DnsServer> dns;
  private final Optional<MdnsConfig> mdnsConfig;

  private volatile Optional<MdnsBridge> mdns = Optional.empty();
  private boolean startable = true; // guarded by this

  private Paceline(Builder builder) throws IOException {
    GossipConfig gossip = builder.completeGossip();
    datacenter = datacenterOf(gossip);
    mdnsConfig = builder.mdns;
    node = GossipNode.bind(gossip);
    try {
      // before the first answer: the link has not been asked yet
      mdnsConfig
          .map(MdnsConfig::browsedServices)
          .filter(services -> !services.isEmpty())
          .ifPresent(services -> node.setIncompleteServices(services).join());
      consul =
          builder.consul.map(own -> new ConsulIntegration(own, node, gossip, datacenter, parts));
      catalog =
          consul
              .filter(side -> side.config().showsConsul())
              .<ServiceCatalog>map(side -> parts.add(LinkedCatalog.of(side.shown(), node.wan())))
              .orElseGet(() -> MemberServiceCatalog.of(node));
      dns = builder.dns.isEmpty() ? Optional.empty() : Optional.of(startDns(builder.dns.get()));
    } catch (IOException | RuntimeException e) {
      parts.close();
      node.shutdown();
      throw e;
    }
  }

  /** A builder without any part. It needs at least {@link Builder#gossip}. */
  public static Builder builder() {
    return new Builder();
  }

  private static String datacenterOf(GossipConfig gossip) {
    String byDefault = gossip.consulLanPool().orElse(DEFAULT_DATACENTER);
    return gossip.tags().getOrDefault(DATACENTER_TAG, byDefault);
  }

  private DnsServer startDns(DnsConfig config) throws IOException {
    DnsConfig own =
        config.toBuilder()
            .datacenter(datacenter)
            .node(node.name())
            .selection(
                config.selection().toBuilder().roundTrips(node.catalog()::roundTrips).build())
            .build();
    return parts.add(DnsServer.start(own, catalog, registry()));
  }

  /**
   * The second step after {@link Builder#prepare}: starts multicast DNS, registers in Consul and
   * joins the seeds. It waits for none of them. If it fails, everything is shut down.
   *
   * @throws IllegalStateException if it is started or closed already
   */
  public synchronized void start() {
    if (!startable) {
      throw new IllegalStateException(node.name() + " is started or closed already");
    }
    startable = false;
    try {
      mdns = mdnsConfig.map(this::startMdns);
      if (mdns.isEmpty()) {
        MdnsBridge.deregisterImports(node.catalog()); // those of an earlier run
      }
      consul.ifPresent(ConsulIntegration::register);
      node.startGossip();
    } catch (RuntimeException e) {
      shutdown();
      throw e;
    }
  }

  private MdnsBridge startMdns(MdnsConfig config) {
    return parts.add(
        MdnsBridge.start(
            config, node.name(), node.catalog(), registry(), catalog, node::setIncompleteServices));
  }

  /**
   * The services of the cluster and of linked datacenters, with those of Consul as {@link
   * AgentlessConfig#source} says. Without Consul's, the service {@code consul} lists the members.
   */
  public ServiceCatalog catalog() {
    return catalog;
  }

  /** The local services and their checks. Gossip, DNS and Consul all follow it. */
  public ServiceRegistry registry() {
    return node.catalog();
  }

  /** The name of this member's datacenter. */
  public String datacenter() {
    return datacenter;
  }

  /** Members, events, queries and keys. Like every part, it is closed with this object. */
  public GossipNode node() {
    return node;
  }

  /** The DNS server, if one is configured. */
  public Optional<DnsServer> dns() {
    return dns;
  }

  /** Multicast DNS, if it is configured and started. */
  public Optional<MdnsBridge> mdns() {
    return mdns;
  }

  /** The parts that use Consul's servers, if those are configured. */
  public Optional<ConsulIntegration> consul() {
    return consul;
  }

  /**
   * Leaves Consul, so that its clients stop sending requests at once, and then the cluster. The
   * catalog and DNS still answer afterwards.
   *
   * @return completes as {@link GossipNode#leave} does, up to 5 s later if Consul is slow
   */
  public CompletableFuture<Void> leave() {
    return consul.isEmpty()
        ? node.leave()
        : CompletableFuture.runAsync(consul.get()::leave, SharedThreads.EXECUTOR)
            .thenCompose(out -> node.leave());
  }

  /**
   * Leaves Consul and the cluster, and stops everything. It blocks for at most 5 s for Consul, and
   * then as {@link GossipNode#close} does. Idempotent.
   */
  @Override
  public void close() {
    consul.ifPresent(ConsulIntegration::leave);
    closeParts();
    node.close();
  }

  /**
   * Stops everything at once. Unless {@link #leave} came first, peers detect a failure, and the
   * registrations stay in Consul until then. Idempotent.
   */
  public void shutdown() {
    closeParts();
    node.shutdown();
  }

  private void closeParts() {
    synchronized (this) {
      startable = false;
    }
    consul.ifPresent(ConsulIntegration::keepRegistrations);
    parts.close();
  }

  /** Collects the configurations of the parts. Not thread-safe. */
  public static final class Builder {
    private @Nullable GossipConfig gossip;
    private Optional<DnsConfig> dns = Optional.empty();
    private Optional<MdnsConfig> mdns = Optional.empty();
    private Optional<AgentlessConfig> consul = Optional.empty();

    private Builder() {}

    /**
     * The member; required. Its name, its label, its data directory and the datacenter in its tag
     * {@code dc} hold for all parts.
     */
    public Builder gossip(GossipConfig value) {
      gossip = requireNonNull(value, "gossip");
      return this;
    }

    /** Adds a DNS server. Its node, datacenter and round-trip times are those of the member. */
    public Builder dns(DnsConfig value) {
      dns = Optional.of(value);
      return this;
    }

    /** Adds multicast DNS. */
    public Builder mdns(MdnsConfig value) {
      mdns = Optional.of(value);
      return this;
    }

    /** Adds Consul's servers. If they are unreachable, that only delays the work with them. */
    public Builder consul(AgentlessConfig value) {
      consul = Optional.of(value);
      return this;
    }

    /**
     * Checks that the configurations fit together, without binding a port.
     *
     * @throws IllegalArgumentException naming the invalid value and the rule
     * @throws IllegalStateException if {@link #gossip} is missing
     */
    public void validate() {
      GossipConfig unused = completeGossip();
    }

    /**
     * Binds the ports, but shows nothing to peers or Consul until {@link Paceline#start}. In
     * between, a process can start other servers that may fail. It fails as {@link #start} does.
     */
    public Paceline prepare() throws IOException {
      return new Paceline(this);
    }

    /**
     * Binds the ports and starts. It joins the seeds and reaches Consul in the background. After a
     * failure, no port is bound and no thread runs.
     *
     * @throws java.net.BindException naming the address that could not be bound
     * @throws IOException if the data directory or a TLS file cannot be used
     * @throws IllegalArgumentException naming the invalid value and the rule
     * @throws IllegalStateException if {@link #gossip} is missing
     */
    public Paceline start() throws IOException {
      Paceline paceline = prepare();
      paceline.start();
      return paceline;
    }

    /** Adds what peers and gateways must know of the other parts. */
    private GossipConfig completeGossip() {
      if (gossip == null) {
        throw new IllegalStateException("gossip must be configured");
      }
      String datacenter = datacenterOf(gossip);
      GossipConfig.Builder complete = gossip.toBuilder().tag(DATACENTER_TAG, datacenter);
      if (consul.filter(AgentlessConfig::register).isPresent()) {
        complete.tag(ClusterMember.ACCESS_TAG, datacenter);
        complete.serviceValidator(gossip.serviceValidator().andThen(CatalogMirror::requireValid));
      }
      WanConfig wan = gossip.wan();
      if (wan.isCandidate() && consul.filter(AgentlessConfig::showsConsul).isPresent()) {
        complete.wan(wan.toBuilder().externalSource(true).build());
      }
      return complete.build();
    }
  }
}
