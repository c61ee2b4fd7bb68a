package io.paceline;

import io.paceline.catalog.Bytes;
import io.paceline.consul.RegistrySync;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ConsulToken;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.host.LocalAddress;
import io.paceline.gossip.wan.WanConfig;
import io.paceline.secrets.KeyFile;
import io.paceline.seeds.SeedSyntax;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Paceline.Builder} has been told, and the rules that derive the configurations of
 * the parts from it. Not thread-safe.
 */
final class Settings {
  private static final String DATACENTER_TAG = "dc";
  private static final String LOCAL_CONSUL = "127.0.0.1:8500";
  private static final int DNS_PORT = 8600;

  /** With a suffix and Consul's prefix, a name is still one DNS label of 63 bytes. */
  private static final int HOST_CHARS_MAX = 45;

  /** Keys that are read at the start. */
  interface Keys {
    List<Bytes> read() throws IOException;
  }

  /**
   * The complete configurations.
   *
   * @param gossip absent if Consul is the only source
   * @param anyPort whether gossip may take a free port if its own is in use
   * @param address of this process in Consul, if there is no gossip to choose it
   */
  record Resolved(
      String name,
      String datacenter,
      Optional<GossipConfig> gossip,
      boolean anyPort,
      Optional<String> address,
      Optional<DnsConfig> dns,
      Optional<MdnsConfig> mdns,
      Optional<AgentlessConfig> consul) {}

  @Nullable String name;
  @Nullable String datacenter;
  @Nullable String advertise;
  boolean shutdownHook = true;

  @Nullable List<String> seeds;
  final List<SeedProvider> seedProviders = new ArrayList<>();
  @Nullable Keys keys;
  @Nullable String bind;
  @Nullable Path dataDirectory;
  final List<UnaryOperator<GossipConfig.Builder>> gossip = new ArrayList<>();

  @Nullable String dnsBind;
  final List<UnaryOperator<DnsConfig.Builder>> dns = new ArrayList<>();
  @Nullable MdnsConfig mdns;

  @Nullable List<String> consulServers;
  @Nullable ConsulToken consulToken;
  final List<UnaryOperator<AgentlessConfig.Builder>> consul = new ArrayList<>();

  void keyFile(Path file) {
    keys = () -> KeyFile.read(file);
  }

  /** Reads the files and resolves the addresses. */
  Resolved resolve() throws IOException {
    Optional<AgentlessConfig> agentless = consul();
    boolean asksForGossip =
        seeds != null
            || !seedProviders.isEmpty()
            || keys != null
            || bind != null
            || !gossip.isEmpty();
    return asksForGossip || agentless.isEmpty()
        ? withGossip(agentless)
        : withoutGossip(agentless.get());
  }

  @SuppressWarnings("ReferenceEquality") // an equal address that was configured is not the default
  private Resolved withGossip(Optional<AgentlessConfig> agentless) throws IOException {
    String byDefault = keys == null ? "127.0.0.1" : ":" + GossipConfig.DEFAULT_PORT;
    InetSocketAddress address =
        LocalAddress.parse(bind == null ? byDefault : bind, GossipConfig.DEFAULT_PORT);
    GossipConfig config = gossip(address);
    String dc =
        config
            .tags()
            .getOrDefault(
                DATACENTER_TAG, config.consulLanPool().orElse(Paceline.DEFAULT_DATACENTER));
    // An advertised port does not lead to another one.
    boolean anyPort = bind == null && config.bind() == address && config.advertise().isEmpty();
    return new Resolved(
        config.name(),
        dc,
        Optional.of(announcing(config, dc, agentless)),
        anyPort,
        Optional.empty(),
        dns(),
        Optional.ofNullable(mdns),
        agentless);
  }

  private GossipConfig gossip(InetSocketAddress address) throws IOException {
    String first = name == null ? defaultName(UUID.randomUUID()) : name;
    GossipConfig.Builder builder = GossipConfig.builder(first).bind(address);
    SeedSyntax.configure(builder, seeds == null ? List.of() : seeds, seedProviders);
    Optional.ofNullable(dataDirectory).ifPresent(builder::dataDirectory);
    Optional.ofNullable(datacenter).ifPresent(dc -> builder.tag(DATACENTER_TAG, dc));
    if (keys != null) {
      builder.keys(keys.read());
    }
    // The node follows the interface or block of the bind address, else that of the advertised one.
    if (advertise != null) {
      builder.advertise(LocalAddress.parse(advertise, 0)); // 0: the bound port
      LocalAddress.network(advertise).ifPresent(builder::network);
    }
    if (bind != null) {
      LocalAddress.network(bind).ifPresent(builder::network);
    }
    GossipConfig config = apply(gossip, builder).build();
    if (name != null || !config.name().equals(first) || config.dataDirectory().isEmpty()) {
      return config;
    }
    String directory = config.dataDirectory().get().toAbsolutePath().normalize().toString();
    UUID stable = UUID.nameUUIDFromBytes(directory.getBytes(StandardCharsets.UTF_8));
    return config.toBuilder().name(defaultName(stable)).build();
  }

  /** Adds what peers and gateways must know of the other parts. */
  private static GossipConfig announcing(
      GossipConfig gossip, String datacenter, Optional<AgentlessConfig> consul) {
    GossipConfig.Builder complete = gossip.toBuilder().tag(DATACENTER_TAG, datacenter);
    if (consul.filter(AgentlessConfig::register).isPresent()) {
      complete.tag(ClusterMember.ACCESS_TAG, datacenter);
      complete.serviceValidator(gossip.serviceValidator().andThen(RegistrySync::requireValid));
    }
    WanConfig wan = gossip.wan();
    if (wan.isCandidate() && consul.filter(AgentlessConfig::showsConsul).isPresent()) {
      complete.wan(wan.toBuilder().externalSource(true).build());
    }
    return complete.build();
  }

  private Resolved withoutGossip(AgentlessConfig agentless) throws IOException {
    needsGossip(dataDirectory != null, "a data directory");
    needsGossip(mdns != null, "multicast DNS");
    needsGossip(!agentless.showsConsul(), "the source GOSSIP");
    String address;
    if (advertise != null) {
      InetSocketAddress given = LocalAddress.parse(advertise, 0);
      needsGossip(given.getPort() != 0, "an advertised port");
      address = given.getAddress().getHostAddress();
    } else {
      address = agentless.register() ? agentless.servers().sourceAddress() : "127.0.0.1";
    }
    return new Resolved(
        name == null ? defaultName(UUID.randomUUID()) : name,
        datacenter == null ? Paceline.DEFAULT_DATACENTER : datacenter,
        Optional.empty(),
        false,
        Optional.of(address),
        dns(),
        Optional.empty(),
        Optional.of(agentless));
  }

  private static void needsGossip(boolean isGiven, String setting) {
    if (isGiven) {
      throw new IllegalArgumentException(
          setting + " needs gossip, which is off because only Consul is configured: add join(…)");
    }
  }

  private Optional<DnsConfig> dns() throws IOException {
    if (dnsBind == null && dns.isEmpty()) {
      return Optional.empty();
    }
    DnsConfig.Builder builder = DnsConfig.builder();
    if (dnsBind != null) {
      builder.bind(LocalAddress.parse(dnsBind, DNS_PORT));
    }
    return Optional.of(apply(dns, builder).build());
  }

  private Optional<AgentlessConfig> consul() {
    if (consulServers == null && consul.isEmpty()) {
      if (consulToken != null) {
        throw new IllegalArgumentException("a Consul token is set, but no server: add consul(…)");
      }
      return Optional.empty();
    }
    List<String> addresses = consulServers == null ? List.of(LOCAL_CONSUL) : consulServers;
    ConsulConfig.Builder servers = ConsulConfig.builder(addresses.toArray(String[]::new));
    Optional.ofNullable(consulToken).ifPresent(servers::token);
    return Optional.of(apply(consul, AgentlessConfig.builder(servers.build())).build());
  }

  private static <B> B apply(List<UnaryOperator<B>> changes, B builder) {
    B changed = builder;
    for (UnaryOperator<B> change : changes) {
      changed = change.apply(changed);
    }
    return changed;
  }

  /** Unlike agents, several programs run on one host, so the host's name is not enough. */
  private static String defaultName(UUID suffix) {
    String host = LocalAddress.hostName().orElse("member").replaceFirst("\\..*", "");
    return host.substring(0, Math.min(host.length(), HOST_CHARS_MAX))
        + "-"
        + suffix.toString().substring(0, 8);
  }
}
