package io.paceline.sidecar.agent;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.failover.LinkedCatalog;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.SharedThreads;
import io.paceline.dns.DnsServer;
import io.paceline.dns.MdnsBridge;
import io.paceline.dns.config.DnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.node.GossipSecurity;
import io.paceline.gossip.transport.Faults;
import io.paceline.http.HttpApi;
import io.paceline.http.proxy.PassThrough;
import io.paceline.http.server.HttpSecurity;
import io.paceline.http.server.HttpServer;
import io.paceline.sidecar.api.AgentProcessApi;
import io.paceline.sidecar.api.DiagnosticsApi;
import io.paceline.sidecar.api.MemberServiceCatalog;
import io.paceline.sidecar.api.MetricsApi;
import io.paceline.sidecar.api.MonitorApi;
import io.paceline.sidecar.api.OverviewApi;
import io.paceline.sidecar.api.PageApi;
import io.paceline.sidecar.secrets.KeyFileException;
import io.paceline.sidecar.secrets.UpdateKeyFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gossip node with its DNS and HTTP servers. It joins the cluster only after all ports are bound,
 * so peers never see an agent that cannot start. Thread-safe.
 */
public final class Agent implements AutoCloseable {
  /** The longest wait for the leave broadcast, which normally takes one or two seconds. */
  static final Duration LEAVE_MAX = Duration.ofSeconds(8);

  private static final Logger log = LoggerFactory.getLogger(Agent.class);

  private final GossipNode node;
  private final Parts parts;
  private final Faults httpFaults = new Faults(HttpServer.class);
  private final CountDownLatch left = new CountDownLatch(1);
  private final AtomicReference<@Nullable CompletableFuture<Void>> leaving =
      new AtomicReference<>();

  // Set once, before the agent is handed out.
  private @Nullable ConsulIntegration consul;
  private @Nullable ServiceCatalog catalog;
  private @Nullable DefinedServices defined;
  private @Nullable DnsServer dns;
  private List<Path> updateKeyFiles = List.of();
  private @Nullable HttpServer http;

  private Agent(GossipNode node) {
    this.node = node;
    this.parts = new Parts();
    parts.add((AutoCloseable) node::shutdown); // whether to leave is decided by leave()
  }

  /**
   * Binds all ports and starts the agent.
   *
   * @throws java.net.BindException naming the address that could not be bound
   * @throws IllegalArgumentException naming the invalid value and the rule
   */
  public static Agent start(AgentConfig config) throws IOException {
    ProcessSignal.HUP.handle(() -> log.info("ignored SIGHUP: the agent is still starting"));
    Checked checked = Checked.of(config);
    Agent agent = new Agent(GossipNode.bind(checked.gossip));
    try {
      agent.node.listen(new MemberLog(agent.left::countDown));
      agent.startCatalog(config);
      agent.startDns(config.dns(), checked.dns);
      agent.startHttp(config, checked.http);
      ProcessSignal.HUP.handle(agent::reload);
      agent.startMdns(config);
      agent.registerInConsul();
      agent.startGossip(config);
      return agent;
    } catch (IOException | RuntimeException e) {
      agent.close();
      throw e;
    }
  }

  /** Validates a configuration without binding any port. Fails as {@link #start} does. */
  public static void check(AgentConfig config) throws IOException {
    Checked.of(config);
  }

  /** The validated parts of a configuration, with their files loaded. */
  private record Checked(HttpSecurity http, GossipConfig gossip, DnsConfig.Builder dns) {
    static Checked of(AgentConfig config) throws IOException {
      requireToken(config.http());
      requireEncryption(config);
      config.serviceDirectory().ifPresent(dir -> directory(dir, config).read());
      boolean stale = config.consul().map(ConsulSettings::showsStale).orElse(true);
      DnsConfig.Builder dns = config.dns().config(config.datacenter(), config.node(), stale);
      dns.build(); // validate now, before the node that supplies the round trips is started
      return new Checked(config.http().security(), config.gossip(), dns);
    }
  }

  private static void requireToken(HttpSettings http) {
    if (!http.bind().getAddress().isLoopbackAddress() && http.tokenFile().isEmpty()) {
      throw new UnsafeBindException(
          "will not serve HTTP on "
              + http.bind().getAddress().getHostAddress()
              + " without a token: any client could register services and stop the agent;"
              + " give --http-token-file, or a loopback address");
    }
  }

  /** Repeats the node's check, so that the message can name command-line options. */
  private static void requireEncryption(AgentConfig config) {
    GossipSecurity security = config.security();
    boolean verified = security.verifyIncoming() && security.verifyOutgoing();
    boolean open = security.keys().isEmpty() || !verified;
    if (open && !security.allowUnencrypted() && !config.bind().getAddress().isLoopbackAddress()) {
      throw new UnsafeBindException(
          "will not gossip on "
              + config.bind().getAddress().getHostAddress()
              + (security.keys().isEmpty()
                  ? " without a key: any host could read it and join; create a key with"
                      + " 'paceline keygen --file FILE' and give --key-file FILE,"
                  : " with verification off: any host could read it or join;"
                      + " leave --verify-incoming and --verify-outgoing on,")
              + " or give --allow-unencrypted");
    }
  }

  private static String cause(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private void startCatalog(AgentConfig config) {
    if (config.consul().isPresent()) {
      consul = parts.add(ConsulIntegration.start(node, config, config.consul().get()));
    }
    if (config.showsConsul()) {

      catalog = parts.add(LinkedCatalog.of(started(consul).catalog(), node.wan()));
    } else {
      catalog = MemberServiceCatalog.of(node);
    }
  }

  private void startDns(DnsSettings settings, DnsConfig.Builder config) throws IOException {
    config.selection(settings.selection(node.catalog()::roundTrips));
    dns = parts.add(DnsServer.start(config.build(), catalog(), node.catalog()));
    updateKeyFiles = settings.updateKeyFiles();
  }

  /** The one catalog that every server of this agent answers from. */
  private ServiceCatalog catalog() {
    return started(catalog);
  }

  private void startHttp(AgentConfig config, HttpSecurity security) throws IOException {
    config.serviceDirectory().ifPresent(dir -> startDefined(directory(dir, config), config));
    ConsulIntegration side = consul;
    HttpApi.Builder api =
        HttpApi.builder(catalog(), node.catalog(), node.name())
            .datacenter(config.datacenter())
            .version(AgentVersion.text())
            .clientAddress(config.http().bind().getAddress())
            .checkTargets(config.http().checkTargets())
            .gossip(node)
            .routes(new AgentProcessApi(AgentVersion.text(), this::reload, this::leave)::addTo)
            .routes(new MetricsApi(node, () -> otherMetrics(side))::addTo)
            .routes(new MonitorApi()::addTo)
            .routes(new OverviewApi(catalog(), node.catalog(), config.dns().domain())::addTo)
            .routes(PageApi::addTo);
    if (config.http().diagnostics()) {
      api.routes(new DiagnosticsApi()::addTo);
    }
    if (side != null) {
      PassThrough passThrough = side.passThrough();
      passThrough.warmUp();
      api.passThrough(passThrough);
    }
    http = parts.add(HttpServer.start(config.http().bind(), api.build(), security, httpFaults));
  }

  private List<Metric> otherMetrics(@Nullable ConsulIntegration side) {
    List<Metric> metrics = new ArrayList<>(ProcessMetrics.of(node.name()));
    httpFaults
        .counts()
        .forEach(
            (kind, count) ->
                metrics.add(
                    Metric.of(
                        "paceline.http.faults", Map.of("kind", kind), Metric.Kind.COUNTER, count)));
    metrics.addAll(side == null ? List.of() : side.metrics());
    return metrics;
  }

  private static ServiceDirectory directory(Path directory, AgentConfig config) {
    return new ServiceDirectory(directory, config.http().checkTargets());
  }

  private void startDefined(ServiceDirectory files, AgentConfig config) {
    defined = parts.add(DefinedServices.start(files, node.catalog(), config.dataDirectory()));
  }

  /** Completes with one message per error. */
  private CompletableFuture<List<String>> reload() {
    if (defined == null && updateKeyFiles.isEmpty()) {
      log.info("nothing to reload: there is no --service-dir or --dns-update-key");
    }
    CompletableFuture<List<String>> services =
        defined == null ? CompletableFuture.completedFuture(List.of()) : defined.reload();
    return services.thenApplyAsync(
        errors -> Stream.concat(errors.stream(), reloadUpdateKeys().stream()).toList(),
        SharedThreads.EXECUTOR);
  }

  /** Returns the error. Synchronized, so that an earlier read cannot replace a later one. */
  private synchronized Optional<String> reloadUpdateKeys() {
    try {
      if (!updateKeyFiles.isEmpty()) {
        started(dns).replaceUpdateKeys(UpdateKeyFile.read(updateKeyFiles));
        log.info("reloaded the DNS update keys");
      }
      return Optional.empty();
    } catch (KeyFileException | IllegalArgumentException e) {
      log.error("could not reload the DNS update keys; keeping the previous ones: {}", cause(e));
      return Optional.of(cause(e));
    }
  }

  private void startMdns(AgentConfig config) {
    if (config.mdns().isPresent()) {
      parts.add(
          MdnsBridge.start(
              config.mdns().get(), node.name(), node.catalog(), node.catalog(), catalog()));
    } else {
      MdnsBridge.deregisterImports(node.catalog());
    }
  }

  /** After all ports are bound, so that a failed start leaves nothing in Consul's catalog. */
  private void registerInConsul() {
    if (consul != null) {
      consul.register();
    }
  }

  private void startGossip(AgentConfig config) {
    node.startGossip();
    if (config.join().isEmpty()) {
      PeerAddress address = PeerAddress.of(node.localMember().address());
      log.info(
          "no --join given; other agents find this one only with --join {} or 'paceline join {}'",
          address,
          address);
    }
  }

  public String name() {
    return node.name();
  }

  public InetSocketAddress gossipAddress() {
    return node.address();
  }

  public InetSocketAddress dnsAddress() {
    return started(dns).address();
  }

  public InetSocketAddress httpAddress() {
    return started(http).address();
  }

  /** Absent unless the agent can be a gateway. */
  public Optional<InetSocketAddress> wanAddress() {
    return node.wan().address();
  }

  private static <T> T started(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("not started");
    }
    return part;
  }

  /**
   * Leaves the cluster. Later calls return the same future, which never fails. Peers that are not
   * notified within {@link #LEAVE_MAX} detect a failure instead.
   */
  public CompletableFuture<Void> leave() {
    CompletableFuture<Void> mine = new CompletableFuture<>();
    CompletableFuture<Void> earlier = leaving.compareAndExchange(null, mine);
    if (earlier != null) {
      return earlier;
    }
    leaveConsul()
        .thenCompose(out -> node.leave())
        .orTimeout(LEAVE_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((ok, failure) -> onLeft(mine, failure));
    return mine;
  }

  /** Runs before the gossip leave, so that Consul's clients stop sending requests immediately. */
  private CompletableFuture<Void> leaveConsul() {
    ConsulIntegration side = consul;
    return side == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(side::leave, SharedThreads.EXECUTOR);
  }

  private void onLeft(CompletableFuture<Void> done, @Nullable Throwable failure) {
    if (failure == null) {
      log.info("left the cluster");
    } else {
      log.warn(
          "could not notify all peers of the leave; some will detect a failure: {}",
          cause(failure));
    }
    done.complete(null);
    left.countDown();
  }

  /** Blocks until the agent has left the cluster or lost its name to another process. */
  public void awaitLeft() throws InterruptedException {
    left.await();
  }

  /**
   * Does nothing as long as the node has its name.
   *
   * @throws NameTakenException if the agent ended because another process keeps the name
   */
  public void requireName() throws NameTakenException {
    Optional<PeerAddress> winner = node.nameConflictWinner().map(PeerAddress::of);
    if (winner.isPresent()) {
      throw new NameTakenException(name(), winner.get());
    }
  }

  /** Stops at once; peers see a failure unless {@link #leave} came first. Idempotent. */
  @Override
  public void close() {
    parts.close();
  }
}
