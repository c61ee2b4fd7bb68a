package io.paceline;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ListenException;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RoundTrips;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.failover.LinkedCatalog;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.Interrupts;
import io.paceline.concurrent.SharedThreads;
import io.paceline.concurrent.Unloading;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.gossip.GossipCluster;
import io.paceline.dns.DnsServer;
import io.paceline.dns.MdnsBridge;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.wire.KeyringFile;
import io.paceline.validation.Arguments;
import io.paceline.validation.RequiredLibraries;
import io.paceline.wiring.AcknowledgingRegistry;
import io.paceline.wiring.LocalServices;
import io.paceline.wiring.MemberServiceCatalog;
import io.paceline.wiring.Parts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Service discovery in this process: gossip, a DNS server, multicast DNS and Consul, as far as they
 * are configured. All of them use one {@link #catalog} and one {@link #registry}.
 *
 * <pre>{@code
 * try (Paceline paceline = Paceline.builder().join("seeds.example.net").keyFile(key).start()) {
 *   paceline.register("orders", 8080);
 *   String bill = paceline.service("billing").call(billing -> fetch(billing.uri("http")));
 * }
 * }</pre>
 *
 * <p>It starts in two steps. {@link Builder#prepare} binds the ports and only reads. {@link
 * #activate} then shows the member on the link, in Consul and to its peers. So a process that
 * cannot start leaves nothing behind. It is closed when the JVM exits.
 *
 * <p>Thread-safe; a method blocks only if it says so. All threads are daemon threads, so they do
 * not keep the JVM alive. After {@link #close}, they have ended, and lookups and registrations
 * throw {@link IllegalStateException}.
 */
public final class Paceline implements AutoCloseable {
  /** The datacenter unless {@link Builder#datacenter} names another; it is Consul's default. */
  public static final String DEFAULT_DATACENTER = "dc1";

  private static final Logger log = LoggerFactory.getLogger(Paceline.class);

  static {
    Unloading.initializeNetty();
  }

  /** DNS and multicast DNS. They read the node, so they are closed before it. */
  private final Parts servers = new Parts();

  /** The catalogs and the parts for Consul. Callers need them until the node has drained. */
  private final Parts parts = new Parts();

  private final String datacenter;
  private final Optional<GossipNode> node;
  private final Cluster cluster;
  private final Optional<ConsulIntegration> consul;
  private final ServiceCatalog catalog;
  private final ServiceRegistry registry;
  private final OpenRegistrations registrations;
  private final Optional<DnsServer> dns;
  private final Optional<MdnsConfig> mdnsConfig;
  private final Optional<Thread> shutdownHook;
  private final Duration leaveTimeout;
  private final Map<String, ServiceChooser> choosers = new ConcurrentHashMap<>();

  private volatile Optional<MdnsBridge> mdns = Optional.empty();
  private boolean canActivate = true; // guarded by this

  private Paceline(Settings.Resolved settings, boolean leavesAtExit) throws IOException {
    datacenter = settings.datacenter();
    mdnsConfig = settings.mdns();
    leaveTimeout = settings.gossip().map(GossipConfig::leaveTimeout).orElse(Duration.ZERO);
    shutdownHook =
        leavesAtExit ? Optional.of(new Thread(this::onExit, "paceline-exit")) : Optional.empty();
    node = bindGossip(settings);
    try {
      cluster = node.map(GossipCluster::of).orElseGet(() -> localServices(settings));
      // before the first answer: the link has not been asked yet
      mdnsConfig
          .map(MdnsConfig::browsedServices)
          .filter(services -> !services.isEmpty())
          .ifPresent(services -> node().setIncompleteServices("mdns", services).join());
      consul =
          settings.consul().map(own -> new ConsulIntegration(own, settings, cluster, node, parts));
      catalog = shownCatalog();
      registry =
          consul
              .<ServiceRegistry>map(
                  side -> new AcknowledgingRegistry(cluster.registry(), side::acknowledged))
              .orElse(cluster.registry());
      registrations = new OpenRegistrations(registry, catalog::caughtUp);
      dns =
          settings.dns().isEmpty() ? Optional.empty() : Optional.of(startDns(settings.dns().get()));
    } catch (IOException | RuntimeException | LinkageError e) {
      parts.close();
      node.ifPresent(GossipNode::abort);
      SharedThreads.awaitAllIfUnused();
      throw e;
    }
  }

  /** A builder with the defaults: a cluster of one on loopback, without DNS or Consul. */
  public static Builder builder() {
    return new Builder();
  }

  private static Optional<GossipNode> bindGossip(Settings.Resolved settings) throws IOException {
    if (settings.gossip().isEmpty()) {
      return Optional.empty();
    }
    GossipConfig config = settings.gossip().get();
    try {
      return Optional.of(GossipNode.bind(config));
    } catch (ListenException e) {
      if (!settings.anyPort() || e.protocol() != ListenException.Protocol.GOSSIP) {
        throw e;
      }
      log.info("port {} is in use; gossiping on a free port", config.bind().getPort());
      InetSocketAddress anyPort = new InetSocketAddress(config.bind().getAddress(), 0);
      return Optional.of(GossipNode.bind(config.toBuilder().bind(anyPort).build()));
    }
  }

  private Cluster localServices(Settings.Resolved settings) {
    String address = settings.address().orElseThrow();
    NodeEntry self = NodeEntry.builder(settings.name(), address, datacenter).build();
    return parts.add(new LocalServices(self, this::catalog));
  }

  private ServiceCatalog shownCatalog() {
    Optional<ServiceCatalog> withConsul =
        consul.filter(side -> side.config().showsConsul()).map(ConsulIntegration::shown);
    if (withConsul.isEmpty()) {
      return MemberServiceCatalog.of(node());
    }
    return node.isEmpty()
        ? withConsul.get()
        : parts.add(LinkedCatalog.of(withConsul.get(), node().wan()));
  }

  private DnsServer startDns(DnsConfig config) throws IOException {
    DnsConfig.Builder own = config.toBuilder().datacenter(datacenter).node(name());
    node.ifPresent(member -> own.roundTrips(member.catalog()::roundTrips));
    return servers.add(DnsServer.start(own.build(), catalog, registry()));
  }

  /**
   * Makes a {@linkplain Builder#prepare prepared} member visible: it starts multicast DNS,
   * registers in Consul and joins the seeds, without waiting for any of them. {@link Builder#start}
   * includes this step. If it fails, the member is {@linkplain #abort aborted}.
   *
   * @throws IllegalStateException if it is active or closed already, or if the JVM is exiting and
   *     {@link Builder#shutdownHook} is on
   */
  public synchronized void activate() {
    if (!canActivate) {
      throw new IllegalStateException(
          "could not activate " + name() + ": it is already active or closed");
    }
    canActivate = false;
    try {
      shutdownHook.ifPresent(Runtime.getRuntime()::addShutdownHook);
      mdns = mdnsConfig.map(this::startMdns);
      if (mdns.isEmpty()) {
        MdnsBridge.deregisterImports(registry()); // those of an earlier run
      }
      consul.ifPresent(ConsulIntegration::register);
      node.ifPresent(GossipNode::startGossip);
    } catch (RuntimeException e) {
      abort();
      throw e;
    }
  }

  private MdnsBridge startMdns(MdnsConfig config) {
    return servers.add(
        MdnsBridge.start(
            config,
            name(),
            node().catalog(),
            registry(),
            services -> node().setIncompleteServices("mdns", services)));
  }

  /**
   * Registers an instance at this process's address. Its ID is the service's name. Each further
   * port of the service is another instance, with the ID {@code NAME-2}, {@code NAME-3} and so on.
   * It blocks and fails as {@link #register(ServiceInstance, HealthCheck...)} does.
   *
   * @param port 1 to 65535
   */
  public ServiceRegistration register(String service, int port) {
    Arguments.require(port != 0, "port", port, "be the one that the server has bound");
    return registrations.register(service, port);
  }

  /**
   * Registers an instance, or replaces the one with its id. It blocks until the instance is stored
   * and published locally, but waits for neither peers nor Consul. {@link #registry} has the same
   * without blocking, and the other changes.
   *
   * @param checks run in this process
   * @return drains and removes the instance; ignore it if the instance runs until {@link #close}
   * @throws IllegalArgumentException if the instance breaks a limit of gossip or a rule of Consul
   * @throws UncheckedIOException if the data directory could not be written
   * @throws IllegalStateException if this is closed
   */
  public ServiceRegistration register(ServiceInstance instance, HealthCheck... checks) {
    return registrations.register(instance, List.of(checks));
  }

  /**
   * The load balancer for a service: {@link ServiceChooser#call} calls an instance, and {@link
   * ServiceChooser#await} waits for one. All callers share one chooser for each name, which is kept
   * until this is closed. So do not pass names that a remote party chooses.
   */
  public ServiceChooser service(String name) {
    return choosers.computeIfAbsent(name, service -> chooser(service).build());
  }

  /**
   * A builder for a chooser like that of {@link #service}, to add a zone, a filter or a strategy.
   */
  public ServiceChooser.Builder chooser(String service) {
    return ServiceChooser.builder(catalog, service)
        .caller(name())
        .roundTrips(node.map(member -> member.catalog().roundTrips()).orElse(RoundTrips.UNKNOWN));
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
    return registry;
  }

  /** The name of this member; see {@link Builder#name}. */
  public String name() {
    return cluster.localName();
  }

  /** The name of this member's datacenter. */
  public String datacenter() {
    return datacenter;
  }

  /**
   * Members, events, queries and keys. Like every part, it is closed with this object.
   *
   * @throws IllegalStateException if gossip is off: see {@link Builder#consul(String...)}
   */
  public GossipNode node() {
    return node.orElseThrow(
        () -> new IllegalStateException("gossip is off, because only Consul is configured"));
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
   * {@linkplain ServiceRegistry#drainAll Drains} the local services and leaves Consul, so that
   * callers stop sending requests, and then leaves the cluster. The catalog and DNS still answer
   * afterwards.
   *
   * @return completes as {@link GossipNode#leave} does, up to 5 s later if Consul is slow
   */
  public CompletableFuture<Void> leave() {
    return consul.isEmpty()
        ? node().leave()
        : CompletableFuture.runAsync(consul.get()::leave, SharedThreads.EXECUTOR)
            .thenCompose(out -> node.map(GossipNode::leave).orElse(Futures.DONE));
  }

  /**
   * Drains and leaves as {@link #leave} does, and stops everything. Stop your servers afterwards.
   * It blocks for at most 5 s for Consul, and then as {@link GossipNode#close} does. Idempotent.
   */
  @Override
  public void close() {
    Interrupts.setAside(
        () -> {
          consul.ifPresent(ConsulIntegration::leave);
          closeServers();
          node.ifPresent(GossipNode::close);
          parts.close();
          release();
        });
  }

  /**
   * Stops abruptly, without draining or leaving, and blocks until the threads have ended. Unless
   * {@link #leave} came first, peers treat this as a crash, and the registrations stay in Consul
   * until peers report the failure. For an orderly stop, use {@link #close}. Idempotent.
   */
  public void abort() {
    Interrupts.setAside(
        () -> {
          closeServers();
          parts.close();
          node.ifPresent(GossipNode::abort);
          release();
        });
  }

  /**
   * The application's own hooks run at the same time and may still make calls, so lookups go on.
   */
  void onExit() {
    consul.ifPresent(ConsulIntegration::leave);
    closeServers();
    if (!leaveTimeout.isZero()) {
      node()
          .catalog()
          .drainAll()
          .thenCompose(drained -> SharedThreads.completeAfter(leaveTimeout, node().leave(), null))
          .exceptionally(closedAlready -> null)
          .join();
    }
  }

  private void closeServers() {
    synchronized (this) {
      canActivate = false;
    }
    consul.ifPresent(ConsulIntegration::keepRegistrations);
    servers.close();
  }

  /** The hook is removed last, so that a signal during the close still waits for the leave. */
  private void release() {
    SharedThreads.awaitAllIfUnused();
    try {
      shutdownHook.ifPresent(Runtime.getRuntime()::removeShutdownHook);
    } catch (IllegalStateException exiting) {
      // The JVM has taken its hooks already.
    }
  }

  /**
   * Configures a {@link Paceline}. Every setting has a default. Not thread-safe.
   *
   * <p>The common settings are one call each, and a later call replaces an earlier one. They are
   * written as the agent's options of the same name. All other settings are in the builders of the
   * parts, which {@link #gossip}, {@link #dns(UnaryOperator)} and {@link #consul(UnaryOperator)}
   * pass to a function:
   *
   * <pre>{@code
   * Paceline.builder().join("seeds").keyFile(key).gossip(gossip -> gossip.tag("role", "web"))
   * }</pre>
   *
   * <p>These functions run on the thread that starts, in their order and after the common settings.
   * Files are read and values are checked at the start too.
   */
  public static final class Builder {
    private final Settings settings = new Settings();

    private Builder() {}

    /**
     * The member's name, unique in the cluster and in Consul. Default: the host's name with a
     * suffix, which is random, or derived from the path of the data directory if there is one.
     */
    public Builder name(String value) {
      settings.name = requireNonNull(value, "name");
      return this;
    }

    /** The datacenter, one DNS label. With Consul, it is that of the servers. Default: dc1. */
    public Builder datacenter(String value) {
      settings.datacenter = requireNonNull(value, "datacenter");
      return this;
    }

    /**
     * The members to join through, written as for the agent's {@code --join}. They are looked up
     * and tried in the background for as long as the member runs, and should include this member.
     * One text may list several, with commas. Default: none; other members may join this one.
     *
     * <ul>
     *   <li>{@code HOST[:PORT]}: an address, or all addresses of a DNS name
     *   <li>{@code srv:NAME[@SERVER[:PORT]]}: the targets of SRV records, with their ports
     *   <li>{@code mdns}: the members on the local link that have the same key and label
     *   <li>{@code exec:PROGRAM [ARGUMENT…]}: the addresses that a command prints
     * </ul>
     */
    public Builder join(String... seeds) {
      settings.seeds = List.of(seeds);
      return this;
    }

    /** Adds a source of seeds of your own, beside those of {@link #join} and of earlier calls. */
    public Builder seedProvider(SeedProvider provider) {
      settings.seedProviders.add(requireNonNull(provider, "provider"));
      return this;
    }

    /**
     * The cluster's key, in a file from {@code paceline keygen} that other users cannot read.
     * Default: none, which confines gossip to this host.
     */
    public Builder keyFile(Path file) {
      settings.keyFile(requireNonNull(file, "file"));
      return this;
    }

    /**
     * Like {@link #keyFile}, with the file's content: 16, 24 or 32 bytes in base64, or a JSON array
     * of such keys with the primary first.
     *
     * @throws IllegalArgumentException if the text is neither; the message does not quote it
     */
    public Builder key(String text) {
      List<Bytes> keys = KeyringFile.parse(text).keys();
      settings.keys = () -> keys;
      return this;
    }

    /**
     * The gossip address, UDP and TCP: {@code ADDRESS[:PORT]}, or {@code :PORT} for all addresses.
     * An interface or a CIDR block may stand for the address; port 0 selects a free port.
     *
     * <p>Default: all addresses with {@link #keyFile} or {@link #key}, and otherwise 127.0.0.1. The
     * port is then 7946, or a free one if that is in use and {@link #advertise} is not set.
     */
    public Builder bind(String address) {
      settings.bind = requireNonNull(address, "address");
      return this;
    }

    /**
     * The address that peers and callers connect to, written as for {@link #bind}. Default: the
     * bound address, or a private address of this host if all are bound. Without gossip, the
     * default is the address from which this host reaches Consul.
     */
    public Builder advertise(String address) {
      settings.advertise = requireNonNull(address, "address");
      return this;
    }

    /**
     * Where registrations, known peers and rotated keys survive a restart. It is created if
     * necessary, and needs gossip. Default: nothing is stored.
     */
    public Builder dataDirectory(Path directory) {
      settings.dataDirectory = requireNonNull(directory, "directory");
      return this;
    }

    /** Changes further settings of gossip. Its name, label and datacenter hold for all parts. */
    public Builder gossip(UnaryOperator<GossipConfig.Builder> change) {
      settings.gossip.add(requireNonNull(change, "change"));
      return this;
    }

    /** Adds a DNS server at this port of 127.0.0.1, UDP and TCP; 0 selects a free port. */
    public Builder dns(int port) {
      return dns("127.0.0.1:" + Arguments.uint16("DNS port", port));
    }

    /** Adds a DNS server at an address, written as for {@link #bind}. The default port is 8600. */
    public Builder dns(String address) {
      settings.dnsBind = requireNonNull(address, "address");
      return this;
    }

    /**
     * Changes further settings of the DNS server, and adds one at 127.0.0.1:8600 if there is none.
     * Its node, datacenter and round-trip times are always those of the member.
     */
    public Builder dns(UnaryOperator<DnsConfig.Builder> change) {
      settings.dns.add(requireNonNull(change, "change"));
      return this;
    }

    /** Adds multicast DNS, which needs gossip. */
    public Builder mdns(MdnsConfig config) {
      settings.mdns = requireNonNull(config, "config");
      return this;
    }

    /**
     * Adds Consul's servers, {@code [https://]HOST[:PORT]} each. The local services are registered
     * there, and the catalog has Consul's services, from stale reads. Unreachable servers only
     * delay that.
     *
     * <p>Gossip then runs only if {@link #join}, {@link #keyFile}, {@link #key}, {@link #bind} or
     * {@link #gossip} is called too. Without it, no gossip port is opened, and it takes a minute or
     * two instead of seconds until a crashed process is critical in Consul.
     */
    public Builder consul(String... servers) {
      settings.consulServers = List.of(servers);
      return this;
    }

    /** The ACL token for Consul's servers. Default: none. */
    public Builder consulToken(ConsulToken token) {
      settings.consulToken = requireNonNull(token, "token");
      return this;
    }

    /** Changes how Consul is used, and adds the server 127.0.0.1:8500 if there is none. */
    public Builder consul(UnaryOperator<AgentlessConfig.Builder> change) {
      settings.consul.add(requireNonNull(change, "change"));
      return this;
    }

    /**
     * Takes settings from the agent's environment variables. They replace those of earlier calls,
     * so call it last. An empty variable counts as absent. Each of these has the prefix {@code
     * PACELINE_}:
     *
     * <ul>
     *   <li>{@code NODE}, {@code DC}, {@code ADVERTISE};
     *   <li>gossip: {@code BIND}, {@code JOIN}, {@code KEY_FILE}, {@code DATA_DIR}, {@code
     *       CLUSTER}, {@code TAG}, {@code PROFILE}, {@code ALLOW}, {@code ALLOW_UNENCRYPTED};
     *   <li>{@code DNS}, {@code DNS_DOMAIN};
     *   <li>{@code CONSUL}, {@code CONSUL_REGISTER}, {@code CONSUL_TOKEN_FILE}, {@code
     *       CONSUL_CA_FILE}, {@code CONSUL_CERT_FILE}, {@code CONSUL_KEY_FILE}, {@code
     *       CONSUL_TLS_SERVER_NAME}.
     * </ul>
     *
     * <p>Consul's token may also be in {@code CONSUL_HTTP_TOKEN_FILE} or {@code CONSUL_HTTP_TOKEN}.
     * A setting without a variable keeps this builder's default, not the agent's.
     *
     * @throws IllegalArgumentException naming a variable that is invalid, or that has the prefix
     *     but is not read, such as {@code PACELINE_HTTP}
     * @throws IOException if Consul's token file or a TLS file cannot be used
     */
    public Builder environment() throws IOException {
      return environment(System.getenv());
    }

    /** Like {@link #environment()}, with these variables instead of the process's. */
    public Builder environment(Map<String, String> variables) throws IOException {
      Variables.read(variables, settings);
      return this;
    }

    /**
     * Whether the member {@linkplain Paceline#leave leaves} when the JVM exits, for instance after
     * SIGTERM. The exit waits as long as a close would. The DNS servers stop, but lookups in Java
     * work until the end. The hook is removed by the close. Turn it off if a framework closes its
     * components in order. Default: true.
     */
    public Builder shutdownHook(boolean value) {
      settings.shutdownHook = value;
      return this;
    }

    /**
     * Checks the settings and reads their files, without binding a port. It may block to resolve
     * names.
     *
     * @throws IllegalArgumentException naming the invalid value and the rule
     * @throws IOException if the key file is unusable, or this host lacks a configured address
     */
    public void validate() throws IOException {
      Settings.Resolved unused = settings.resolve();
    }

    /**
     * Binds the ports, but shows nothing to peers or Consul until {@link Paceline#activate}. In
     * between, a process can start other servers that may fail. It blocks and fails as {@link
     * #start} does.
     */
    public Paceline prepare() throws IOException {
      RequiredLibraries.requireHostResolver();
      return new Paceline(settings.resolve(), settings.shutdownHook);
    }

    /**
     * Starts, and blocks until the ports are bound. It joins the seeds and reaches Consul in the
     * background. After a failure, no port is bound and no thread runs.
     *
     * @throws java.net.BindException naming the address that could not be bound
     * @throws IOException if the key file, the data directory or a TLS file cannot be used
     * @throws IllegalArgumentException naming the invalid value and the rule
     */
    public Paceline start() throws IOException {
      Paceline paceline = prepare();
      paceline.activate();
      return paceline;
    }
  }
}
