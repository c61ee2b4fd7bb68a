package io.paceline.gossip.embedded;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.common.collect.OrderedMap;
import io.paceline.common.concurrent.Unloading;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.DisplayText;
import io.paceline.common.validation.Names;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.engine.EngineConfig;
import io.paceline.gossip.engine.LayeredEngine;
import io.paceline.gossip.engine.RestartingPeers;
import io.paceline.gossip.host.Cidr;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.node.ConsulLanPool;
import io.paceline.gossip.node.GossipSecurity;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.SerfConfig;
import io.paceline.gossip.swim.SwimConfig;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.gossip.transport.SeedProviders;
import io.paceline.gossip.wire.Keyring;
import io.paceline.gossip.wire.KeyringFile;
import io.paceline.gossip.wire.WireLimits;
import io.paceline.gossip.wire.WireOptions;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The configuration of a {@link DefaultGossipNode}: the settings of {@link GossipNode.Builder}, and
 * those that only Paceline's own modules use. Immutable.
 */
@AutoValue
public abstract class GossipConfig {
  /** The default gossip port of memberlist and Serf. */
  public static final int DEFAULT_PORT = PeerAddress.DEFAULT_PORT;

  static {
    Unloading.initializeNetty();
  }

  GossipConfig() {}

  /**
   * Returns a builder with the defaults: a one-member cluster on loopback, with the {@code lan}
   * profile.
   */
  public static Builder lan(String name) {
    return new AutoValue_GossipConfig.Builder()
        .node(name)
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), DEFAULT_PORT))
        .join(List.of())
        .seedProviders(List.of())
        .tags(Map.of())
        .profile(GossipProfile.LAN)
        .leaveTimeout(Duration.ofSeconds(5))
        .keys(List.of())
        .encryption(Encryption.REQUIRE)
        .allowUnencrypted(false)
        .allow(List.of())
        .compression(true)
        .agent(false)
        .checkTargets(address -> true)
        .serviceValidator(instance -> {});
  }

  /** Returns a builder with the timing for a single host, for development and tests. */
  public static Builder local(String name) {
    return lan(name).profile(GossipProfile.LOCAL);
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /**
   * Returns the node's name. It must be unique in the cluster; a duplicate causes a name conflict.
   */
  public abstract String node();

  /** Returns the UDP and TCP address to listen on; port 0 selects a free port. */
  public abstract InetSocketAddress bind();

  /**
   * Returns the address to advertise to peers. If it is absent, the node advertises the bound
   * address, or a private address of the host if it is bound to a wildcard.
   */
  public abstract Optional<InetSocketAddress> advertise();

  /** Returns the interface or CIDR block that the node monitors for address changes. */
  public abstract Optional<String> network();

  /** Returns the members to join through. Their names are resolved again while the node runs. */
  public abstract List<String> join();

  /** Returns the additional sources of seeds, which are queried repeatedly while the node runs. */
  public abstract List<SeedProvider> seedProviders();

  /** Returns the node's initial tags, which take at most 512 bytes when encoded. */
  public abstract Map<String, String> tags();

  /** Returns the timers and limits of failure detection and gossip. */
  public abstract SwimConfig swim();

  /**
   * Returns how often the cluster dials a failed member (Serf: ReconnectInterval). Default: 30 s.
   */
  abstract Optional<Duration> reconnectInterval();

  /**
   * Returns how long a member that has failed or left is remembered (Serf: ReconnectTimeout,
   * TombstoneTimeout). Default: 24 hours, or three days for a failed member of Consul's LAN pool.
   */
  public abstract Optional<Duration> reconnectTimeout();

  /** Returns how long {@link GossipNode#close} waits for the drain, and then for the leave. */
  public abstract Duration leaveTimeout();

  /** Returns how strictly a node with keys encrypts its gossip. */
  public abstract Encryption encryption();

  /** Returns whether unencrypted gossip is allowed on a non-loopback address. */
  public abstract boolean allowUnencrypted();

  /** Returns the CIDR blocks that peers must be in. An empty list allows all addresses. */
  public abstract List<String> allow();

  /** Returns the label that separates this cluster from others on the network. */
  public abstract Optional<String> cluster();

  /** Returns whether outgoing messages are compressed. Peers accept both forms. */
  public abstract boolean compression();

  /** Returns whether the node's services run in other processes. See {@link Builder#agent}. */
  public abstract boolean agent();

  /**
   * Returns the directory for state that survives a restart. If it is absent, nothing is stored.
   */
  public abstract Optional<Path> dataDir();

  /** Returns the datacenter whose Consul LAN pool the node joins. */
  public abstract Optional<String> consulLanPool();

  abstract List<Bytes> keys();

  abstract Predicate<? super InetAddress> checkTargets();

  /** See {@link Builder#serviceValidator}. */
  public abstract Consumer<ServiceInstance> serviceValidator();

  /** Returns the settings as text. The keys are omitted, because they are secrets. */
  @Override
  public final String toString() {
    return "GossipConfig[node=%s, bind=%s, join=%s]"
        .formatted(node(), DisplayText.of(bind()), join());
  }

  // ---- the settings of each layer ----

  final GossipSecurity security() {
    return new GossipSecurity(keys(), encryption(), allowUnencrypted());
  }

  final Predicate<InetAddress> allowList() {
    List<Cidr> blocks = allow().stream().map(Cidr::parse).toList();
    return ip -> blocks.isEmpty() || blocks.stream().anyMatch(block -> block.contains(ip));
  }

  final SerfConfig serf() {
    SerfConfig preset = consulLanPool().isPresent() ? SerfConfig.CONSUL : SerfConfig.DEFAULT;
    return new SerfConfig(
        preset.leavePropagateDelay(),
        reconnectInterval().orElse(preset.reconnectInterval()),
        reconnectTimeout().orElse(preset.reconnectTimeout()),
        reconnectTimeout().orElse(preset.tombstoneTimeout()));
  }

  final EngineConfig.Builder engine(
      PeerAddress address, boolean hasKeys, Map<String, String> linkTags) {
    return EngineConfig.builder(node(), address, announced(tags(), linkTags), swim())
        .serf(serf())
        .allowList(allowList())
        .authenticated(hasKeys && encryption() == Encryption.REQUIRE);
  }

  final NettyDriver.Settings driver(Optional<Keyring> keyring) {
    WireOptions wire =
        new WireOptions(
            cluster().orElse(""),
            keyring.orElse(null),
            compression(),
            encryption() == Encryption.REQUIRE,
            encryption() != Encryption.ACCEPT);
    return new NettyDriver.Settings(
        node(), bind(), wire, swim().pushPull().streamTimeout(), allowList(), providers());
  }

  /**
   * Returns the tags that are announced to peers, given the node's own tags and those of its links.
   *
   * @throws IllegalArgumentException if the tags are too large, or Consul would reject one of them
   */
  final Map<String, String> announced(Map<String, String> own, Map<String, String> linkTags) {
    Map<String, String> all =
        new LinkedHashMap<>(
            consulLanPool()
                .map(ConsulLanPool::new)
                .map(pool -> pool.announced(node(), own))
                .orElse(own));
    all.putAll(linkTags);
    all.remove(CatalogProtocol.AGENT_TAG);
    if (agent()) {
      all.put(CatalogProtocol.AGENT_TAG, "1");
    }
    all.put(CatalogProtocol.RELEASE_TAG, release());
    if (agent()) { // reserves room, so that other tags cannot prevent a graceful restart
      Map<String, String> restarting = new LinkedHashMap<>(all);
      restarting.put(
          CatalogProtocol.RESTART_TAG, Long.toString(RestartingPeers.GRACE_MAX.toSeconds()));
      requireTags(restarting);
    }
    return requireTags(all);
  }

  /**
   * Returns the Paceline version. The module descriptor is checked first, because the JDK ignores
   * the manifest version on the module path.
   */
  private static String release() {
    return Optional.ofNullable(GossipConfig.class.getModule().getDescriptor())
        .flatMap(ModuleDescriptor::rawVersion)
        .or(() -> Optional.ofNullable(GossipConfig.class.getPackage().getImplementationVersion()))
        .orElse("dev");
  }

  /** Returns the datacenter that the node announces at startup. */
  final String datacenter() {
    return CatalogPeer.datacenter(announced(tags(), Map.of()));
  }

  /** Adds the default port to seeds that have none; Consul's LAN pool has its own default. */
  final List<String> withPort(List<String> written) {
    return written.stream()
        .map(seed -> HostAndPort.parse(seed, seedPort()).toString())
        .distinct()
        .toList();
  }

  private int seedPort() {
    return consulLanPool().isPresent() ? ConsulLanPool.DEFAULT_PORT : DEFAULT_PORT;
  }

  final SeedProviders providers() {
    return SeedProviders.of(seedProviders(), seedPort());
  }

  final boolean hasSeeds() {
    return !join().isEmpty() || !seedProviders().isEmpty();
  }

  // ---- validation ----

  private void check() {
    Names.requireMember("node name", node());
    Arguments.resolved("bind address", bind());
    join().forEach(seed -> HostAndPort.parse(seed, DEFAULT_PORT));
    requireTags(tags());

    cluster().ifPresent(GossipConfig::requireLabel);
    Arguments.notNegative("leave timeout", leaveTimeout());
    reconnectTimeout().ifPresent(time -> Arguments.positive("reconnect timeout", time));
    advertise().ifPresent(this::requireAdvertisable);
    requireNoZone(advertise().orElse(bind()).getAddress());
    security().requireEncryption(bind());
    seedProviders().forEach(this::requireSeparable);
    announced(tags(), Map.of()); // validates them together with the added tags
    if (consulLanPool().isPresent() && cluster().isPresent()) {
      throw new IllegalArgumentException(
          "Consul's pool does not support a label: " + cluster().get());
    }
  }

  /**
   * Rejects a provider that lists other clusters unless a key or a label separates them. Otherwise
   * all unprotected clusters on a network would merge.
   */
  private void requireSeparable(SeedProvider provider) {
    boolean encrypted = !keys().isEmpty() && encryption() == Encryption.REQUIRE;
    boolean separate =
        encrypted || cluster().isPresent() || bind().getAddress().isLoopbackAddress();
    if (provider.listsOtherClusters() && !separate) {
      throw new IllegalArgumentException(
          "seed "
              + provider.name()
              + " also finds other clusters, so it needs a key that is"
              + " enforced (--key-file) or a label (--cluster)");
    }
  }

  private static void requireLabel(String label) {
    int labelBytes = Bytes.utf8(label).size();
    if (labelBytes > WireLimits.LABEL_BYTES) {
      throw new IllegalArgumentException(
          "label must have at most " + WireLimits.LABEL_BYTES + " bytes, has " + labelBytes);
    }
  }

  private void requireAdvertisable(InetSocketAddress address) {
    Arguments.resolved("advertised address", address);
    requireNoZone(address.getAddress());
    if (address.getAddress().isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "advertised address ("
              + DisplayText.of(address.getAddress())
              + ") must be one that peers can reach, not a wildcard");
    }
    requireAllowed("advertised address", address.getAddress());
  }

  /** Rejects an IPv6 zone. Messages cannot carry one, and zones are local to a host (RFC 4007). */
  private static void requireNoZone(InetAddress advertised) {
    if (advertised instanceof Inet6Address && advertised.isLinkLocalAddress()) {
      throw new IllegalArgumentException(
          "link-local address "
              + DisplayText.of(advertised)
              + " cannot be used by peers: bind to or advertise another address");
    }
  }

  /**
   * Rejects an address outside the allow-list, because peers with the same list would reject it.
   */
  final void requireAllowed(String what, InetAddress address) {
    if (!allowList().test(address)) {
      throw new IllegalArgumentException(
          what
              + " ("
              + DisplayText.of(address)
              + ") must be in the node's own allow-list "
              + allow());
    }
  }

  private static Map<String, String> requireTags(Map<String, String> tags) {
    int bytes = LayeredEngine.meta(tags).size();
    if (bytes > WireLimits.META_BYTES) {
      throw new IllegalArgumentException(
          "tags must have at most "
              + WireLimits.META_BYTES
              + " bytes encoded, have "
              + bytes
              + " including those added by the catalog");
    }
    return OrderedMap.copyOf(tags);
  }

  /**
   * Rejects a seed on another host if the node is bound to loopback, and so cannot reach it. Seed
   * names are resolved here only for such a node. An unresolvable name is accepted, because it may
   * resolve later.
   */
  final void requireReachableSeeds() {
    InetAddress bound = bind().getAddress();
    if (!bound.isLoopbackAddress() || advertise().isPresent()) {
      return;
    }
    for (String seed : join()) {
      if (isOnAnotherHost(HostAndPort.parse(seed, DEFAULT_PORT).host())) {
        throw new IllegalArgumentException(
            "seed "
                + seed
                + " is on another host, but the node is bound to "
                + DisplayText.of(bound)
                + ", which other hosts cannot reach. For an agent, use --bind 0.0.0.0 --key-file"
                + " FILE. With Paceline.builder(), set a key and do not bind to loopback. With"
                + " GossipNode.builder(), add .bind(\"0.0.0.0\").key(clusterKey)");
      }
    }
  }

  private static boolean isOnAnotherHost(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false; // not resolvable yet
    }
  }

  /**
   * A builder for {@link GossipConfig}. Most nodes need only a bind address, seeds and a key. Not
   * thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {

    Builder() {}

    public abstract Builder node(String value);

    /** Sets the address to listen on. Default: port 7946 on loopback. */
    public abstract Builder bind(InetSocketAddress value);

    /**
     * Sets the host name or IP address to listen on, resolved immediately. Port 0 selects a free
     * port.
     */
    public Builder bind(String host, int port) {
      return bind(new InetSocketAddress(host, port));
    }

    /** Sets the address to advertise from behind a NAT. See {@link GossipConfig#advertise()}. */
    public abstract Builder advertise(InetSocketAddress value);

    /** Sets the host name or IP address to advertise, resolved immediately. */
    public Builder advertise(String host, int port) {
      return advertise(new InetSocketAddress(host, port));
    }

    /**
     * Sets the network interface or CIDR block, such as {@code eth0} or {@code 10.0.0.0/8}, that
     * the node monitors for changes to this host's address. This is the network from which {@code
     * bind} was selected, or {@code advertise} if the node is bound to a wildcard. Default: none.
     */
    public abstract Builder network(String value);

    /**
     * Replaces the seeds, each given as {@code HOST} or {@code HOST:PORT}. Default: none, so the
     * node starts a cluster of its own.
     */
    public abstract Builder join(List<String> value);

    /** Replaces the seeds, each given as {@code HOST} or {@code HOST:PORT}. */
    public Builder join(String... value) {
      return join(List.of(value));
    }

    /**
     * Replaces the seed providers, whose seeds are used in addition to {@link #join}. Default:
     * none.
     */
    public abstract Builder seedProviders(List<SeedProvider> value);

    public abstract Builder tags(Map<String, String> value);

    /** Adds or replaces one tag. {@link #build} rejects tags of more than 512 bytes in total. */
    public Builder tag(String key, String value) {
      Map<String, String> tags = new LinkedHashMap<>(tags());
      tags.put(key, value);
      return tags(tags);
    }

    /** Sets the timing to one of memberlist's presets. */
    public Builder profile(GossipProfile profile) {
      return swim(
          switch (profile) {
            case LAN -> SwimConfig.lan();
            case WAN -> SwimConfig.wideArea();
            case LOCAL -> SwimConfig.local();
          });
    }

    /** Replaces all timers of the profile, for tests. */
    public abstract Builder swim(SwimConfig value);

    /** Replaces the profile's probe interval and timeout, for tests. */
    public Builder probe(Duration interval, Duration timeout) {
      SwimConfig.Probe old = swim().probe();
      return swim(
          swim()
              .withProbe(
                  new SwimConfig.Probe(
                      interval, timeout, old.indirectChecks(), old.healthMultiplierMax())));
    }

    /** Sets how often the cluster dials a failed member, for tests. */
    public abstract Builder reconnectInterval(Duration value);

    public abstract Builder reconnectTimeout(Duration value);

    /** Sets a single AES key of 16, 24 or 32 bytes. The array is copied. */
    public Builder key(byte[] value) {
      return keys(List.of(Bytes.copyOf(value)));
    }

    /**
     * Sets several keys, with the primary key first. All keys are used for decryption, and only the
     * primary key is used for encryption. If the node has a data directory, later key rotations
     * survive a restart, until different keys are configured here.
     */
    public abstract Builder keys(List<Bytes> value);

    /**
     * Sets the {@link #keys} from text as {@code paceline keygen} writes it: either one key in
     * base64, or a JSON array of such keys (Serf's keyring format).
     *
     * @throws IllegalArgumentException if the text has neither form. The message does not quote the
     *     text
     */
    public Builder key(String text) {
      return keys(KeyringFile.parse(text).keys());
    }

    /**
     * Sets how strictly a node with keys encrypts its gossip. Default: {@link Encryption#REQUIRE}.
     * Lower it only while enabling encryption on a running cluster.
     */
    public abstract Builder encryption(Encryption value);

    /**
     * Accepts packets, streams and members only from these CIDR blocks, such as {@code 10.0.0.0/8}.
     * Default: all addresses are allowed.
     */
    public abstract Builder allow(List<String> value);

    /**
     * Sets whether the node may use a non-loopback address even if it has no key, or if {@link
     * #encryption} is not {@code REQUIRE}. Default: false.
     */
    public abstract Builder allowUnencrypted(boolean value);

    /** Sets the label that keeps clusters on a shared network apart. Default: none. */
    public Builder cluster(String value) {
      return cluster(Arguments.unlessEmpty("label", value));
    }

    /** Sets whether to compress outgoing messages. Default: true, as in memberlist. */
    public abstract Builder compression(boolean value);

    /**
     * Sets whether the node's services run in other processes, and therefore outlive this one. If
     * so, peers keep the services until they declare the node dead, so a quick restart leaves no
     * gap. Otherwise peers hide them within milliseconds after this process has died, and the data
     * directory does not keep them. Default: false.
     */
    public abstract Builder agent(boolean value);

    /**
     * Sets the directory for state that survives a restart. It is created if necessary. Default:
     * none.
     */
    public abstract Builder dataDir(Path value);

    /**
     * Makes the node a client in Consul's LAN pool. The servers then register it in their catalog,
     * with a {@code serfHealth} check. Use the servers' {@code encrypt} value as the key. Seeds
     * without a port use 8301. Of Consul's tags, only {@code id} and {@code build} can be
     * overridden.
     */
    public abstract Builder consulLanPool(String datacenter);

    /**
     * Restricts the addresses that health checks may connect to, for nodes that accept check
     * definitions from clients. Default: all addresses. A host name is resolved on each run. Unless
     * all of its addresses are allowed, the result is critical and nothing is sent. The predicate
     * must not block.
     */
    public abstract Builder checkTargets(Predicate<? super InetAddress> value);

    /**
     * Sets a validator for each local service that is registered or updated. Use it if the services
     * must also fit another catalog. If the validator throws, the change fails with that exception.
     * The validator must not block. Default: none.
     */
    public abstract Builder serviceValidator(Consumer<ServiceInstance> value);

    /**
     * Sets how long {@link GossipNode#close} waits for the drain, and then again for the leave.
     * Zero skips both. Default: 5 s.
     */
    public abstract Builder leaveTimeout(Duration value);

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid or contradicts another; the message
     *     names the settings
     */
    public GossipConfig build() {
      join(List.copyOf(join()));
      seedProviders(List.copyOf(seedProviders()));
      tags(OrderedMap.copyOf(tags()));
      keys(List.copyOf(keys()));
      allow(allow().stream().map(block -> Cidr.parse(block).toString()).toList());
      GossipConfig config = autoBuild();
      config.check();
      return config;
    }

    abstract Builder cluster(Optional<String> value);

    abstract List<String> join();

    abstract List<SeedProvider> seedProviders();

    abstract Map<String, String> tags();

    abstract List<Bytes> keys();

    abstract List<String> allow();

    abstract SwimConfig swim();

    abstract GossipConfig autoBuild();
  }
}
