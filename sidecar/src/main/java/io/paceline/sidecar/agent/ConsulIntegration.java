package io.paceline.sidecar.agent;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.CatalogMirror;
import io.paceline.consul.ConsulCatalog;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.DeadPeerReaper;
import io.paceline.consul.MergedCatalog;
import io.paceline.consul.ServerDiscovery;
import io.paceline.consul.config.MirrorConfig;
import io.paceline.consul.config.ReaperConfig;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.config.ServiceNameStore;
import io.paceline.consul.config.SharedServices;
import io.paceline.consul.gossip.GossipCluster;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Metric;
import io.paceline.http.proxy.PassThrough;
import io.paceline.http.proxy.SessionNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's Consul integration: reads the servers' catalog, registers local services there and
 * reports dead peers. Unreachable servers only delay this work. Thread-safe.
 */
final class ConsulIntegration implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConsulIntegration.class);

  private final GossipNode node;
  private final AgentConfig config;
  private final ConsulSettings settings;
  private final ConsulServers servers;
  private final PassThrough passThrough;
  private final Optional<SessionNode> sessionNode;

  private final Parts parts = new Parts();

  private @Nullable ConsulCatalog catalog;
  private volatile @Nullable AgentlessRegistration registration;
  private volatile @Nullable DeadPeerReaper reaper;
  private @Nullable CatalogMirror mirror; // guarded by this
  private boolean left; // guarded by this
  private ServiceCatalog shown;

  private ConsulIntegration(GossipNode node, AgentConfig config, ConsulSettings settings) {
    this.node = node;
    this.config = config;
    this.settings = settings;
    this.servers = parts.add(ConsulServers.of(settings.servers()));

    this.shown = node.catalog();
    this.sessionNode =
        settings.register() || config.consulLan()
            ? Optional.of(new SessionNode(ownNode()))
            : Optional.empty();
    // Catalog writes go to Consul only if this agent shows their result.
    boolean catalogWrites = settings.source() != ConsulSettings.AnswerSource.GOSSIP;
    this.passThrough =
        parts.add(new PassThrough(servers, settings.defaultToken(), catalogWrites, sessionNode));
    if (config.consulLan()) { // the servers register the members of their pool
      sessionNode.ifPresent(SessionNode::onRegistered);
    }
  }

  /** Starts reading, without waiting for a server. Nothing is written before {@link #register}. */
  static ConsulIntegration start(GossipNode node, AgentConfig config, ConsulSettings settings) {
    ConsulIntegration side = new ConsulIntegration(node, config, settings);
    try {
      side.parts.add(ServerDiscovery.start(side.servers));
      if (settings.needsCatalog()) {
        side.read();
      }
      return side;
    } catch (RuntimeException e) {
      side.close(); // the parts already started
      throw e;
    }
  }

  private void read() {
    ServiceNameStore names =
        config
            .dataDirectory()
            .<ServiceNameStore>map(data -> new StoredNames(data.resolve("consul-services")))
            .orElse(ServiceNameStore.NONE);
    ConsulCatalog started =
        parts.add(
            ConsulCatalog.start(
                servers, settings.reads().toBuilder().followAll(true).build(), names));
    catalog = started;
    switch (settings.source()) {
      case GOSSIP -> {}
      case CONSUL -> shown = started;
      case BOTH -> {
        shown =
            parts.add(
                MergedCatalog.start(
                    GossipCluster.of(node), started, settings.shared(), config.cluster()));
      }
    }
    if (config.showsConsul() && config.wan().isCandidate()) {
      // Only after the first response: an empty export would delete the services elsewhere.
      started
          .fetch("consul")
          .thenCompose(loaded -> shown.caughtUp())
          .thenRun(() -> node.wan().exportFrom(shown));
    }
  }

  /** Starts all writes to Consul, unless they are turned off or the agent has left already. */
  synchronized void register() {
    if (!settings.register() || left) {
      return;
    }
    RegistrationConfig local = ownNode();
    AgentlessRegistration started = AgentlessRegistration.start(servers, local);
    parts.<AutoCloseable>add(started::shutdown); // only leave() deregisters
    registration = started;
    sessionNode.ifPresent(own -> started.nodeRegistered().thenRun(own::onRegistered));
    MirrorConfig carried =
        MirrorConfig.builder(config.datacenter())
            .cluster(config.cluster())
            .shared(settings.mirror() ? settings.shared() : SharedServices.NONE)
            .build();
    if (settings.mirror() && settings.shared().isEmpty()) {
      log.warn("--consul-mirror has no effect: --consul-merge names no service");
    }
    ConsulCatalog source = catalog;
    CatalogMirror carrying =
        source == null
            ? CatalogMirror.start(GossipCluster.of(node), started, carried)
            : CatalogMirror.start(GossipCluster.of(node), started, source, carried);
    mirror = parts.add(carrying);
    if (!config.consulLan()) { // in the LAN pool, the servers detect failures themselves
      reapDeadPeers(local);
    }
  }

  private RegistrationConfig ownNode() {
    RegistrationConfig.Builder own =
        RegistrationConfig.builder(node.name(), node.address().getAddress().getHostAddress())
            .cluster(config.cluster());
    String poolId = node.localMember().tags().get("id");
    if (config.consulLan() && poolId != null) {
      own.lanPoolNode(poolId);
    }
    return own.build();
  }

  private void reapDeadPeers(RegistrationConfig local) {
    ReaperConfig peers = ReaperConfig.builder(config.datacenter()).peersOf(local).build();
    DeadPeerReaper started =
        parts.add(DeadPeerReaper.start(servers, peers, GossipCluster.of(node)));
    reaper = started;
  }

  /** The one catalog that DNS and HTTP answer from. */
  ServiceCatalog catalog() {
    return shown;
  }

  PassThrough passThrough() {
    return passThrough;
  }

  /** The Consul metrics for {@code /metrics}, listed in {@code docs/metrics.md}. */
  List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    metrics.add(metric("requests", Map.of(), Metric.Kind.COUNTER, servers.requests()));
    AgentlessRegistration own = registration;
    if (own != null) {
      long registered = own.state().registered() ? 1 : 0;
      metrics.add(metric("registered", Map.of(), Metric.Kind.GAUGE, registered));
    }
    ConsulCatalog read = catalog;
    if (read != null) {
      long seconds = read.staleness().toSeconds();
      metrics.add(metric("staleness.seconds", Map.of(), Metric.Kind.GAUGE, seconds));
    }
    DeadPeerReaper keeping = reaper;
    if (keeping != null) {
      DeadPeerReaper.Counts done = keeping.counts();
      metrics.add(peers("turned_critical", done.markedCritical()));
      metrics.add(peers("removed", done.removed()));
    }
    return metrics;
  }

  private static Metric peers(String event, int count) {
    return metric("dead.peers", Map.of("event", event), Metric.Kind.COUNTER, count);
  }

  private static Metric metric(
      String name, Map<String, String> tags, Metric.Kind kind, long value) {
    return Metric.of("paceline.consul." + name, tags, kind, value);
  }

  /** Takes this agent's node out of Consul; blocks for at most 5 s. */
  synchronized void leave() {
    left = true;
    CatalogMirror carrying = mirror;
    if (carrying != null) {
      carrying.close(); // it would otherwise write to the removed node
    }
    AgentlessRegistration own = registration;
    if (own != null && own.leave(Duration.ZERO)) {
      log.info("left Consul's catalog");
    }
  }

  /**
   * Stops immediately. Without a prior {@link #leave}, the registrations remain until peers detect
   * the failure.
   */
  @Override
  public void close() {
    parts.close();
  }
}
