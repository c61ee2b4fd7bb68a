package io.paceline.internal.settings;

import static io.paceline.internal.settings.Customizations.apply;

import io.paceline.ServiceSource;
import io.paceline.common.internal.tls.PemTls;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ReadConsistency;
import io.paceline.consul.internal.client.ConsulAddress;
import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.register.NodeDescription;
import io.paceline.consul.internal.sync.RegistrySync;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.MdnsConfig;
import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.internal.embedded.GossipConfig;
import io.paceline.gossip.internal.host.LocalAddress;
import io.paceline.internal.secrets.KeyFileException;
import io.paceline.internal.seeds.SeedSyntax;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Builds the configuration for a member's components from its settings. Independent settings are
 * applied in {@link Settings}; this class implements the rules that span several settings.
 */
public final class Resolver {
  private static final String DATACENTER_TAG = "dc";

  /**
   * The maximum number of host name characters in a default member name. With a suffix and Consul's
   * prefix, the name must still fit in a DNS label of 63 bytes.
   */
  private static final int HOST_CHARS_MAX = 45;

  /** The settings that apply with or without gossip. */
  private static final Set<Setting<?>> IDENTITY =
      Set.of(Settings.NODE, Settings.DC, Settings.ADVERTISE);

  private final SettingValues values;
  private final Customizations custom;
  private final String name;
  private final String datacenter;
  private final PartBuilders builders;

  private Resolver(SettingValues values, Customizations custom, String defaultDatacenter) {
    this.values = values;
    this.custom = custom;
    name = values.get(Settings.NODE).orElseGet(() -> defaultName(UUID.randomUUID()));
    datacenter = values.get(Settings.DC).orElse(defaultDatacenter);
    builders = new PartBuilders(name, values.list(Settings.CONSUL));
  }

  /**
   * Validates the settings, reads the files they refer to and resolves addresses, without binding
   * any ports.
   *
   * @throws IllegalArgumentException if a setting is invalid. The message names the setting and the
   *     rule that it violates
   * @throws java.net.BindException if this host does not currently have a required address
   * @throws KeyFileException if a key, token or certificate file is unusable
   */
  public static MemberConfig resolve(SettingValues values, Customizations custom)
      throws IOException {
    return resolve(values, custom, Settings.DEFAULT_DATACENTER);
  }

  /** Resolves the settings, using the given datacenter if none is configured. */
  public static MemberConfig resolve(
      SettingValues values, Customizations custom, String defaultDatacenter) throws IOException {
    return new Resolver(values, custom, defaultDatacenter).member();
  }

  private MemberConfig member() throws IOException {
    requireAtMostOne(Settings.KEY, Settings.KEY_FILE);
    requireAtMostOne(Settings.CONSUL_TOKEN, Settings.CONSUL_TOKEN_FILE);
    requireAtMostOne(Settings.AGENT_TOKEN, Settings.AGENT_TOKEN_FILE);
    for (Setting<?> setting : values.given()) {
      applyAlone(setting);
    }
    if (values.has(Settings.AGENT)) {
      return throughAgents();
    }
    Optional<ConsulRole> consul = consul();
    return consul.isEmpty() || asksForGossip() ? withGossip(consul) : withoutGossip(consul.get());
  }

  private void requireAtMostOne(Setting<?> one, Setting<?> other) {
    if (values.has(one) && values.has(other)) {
      throw new IllegalArgumentException(values.names(one, other) + " must not both be given");
    }
  }

  private <T> void applyAlone(Setting<T> setting) throws IOException {
    Optional<Setting<?>> missing = setting.prerequisite().filter(other -> !values.has(other));
    if (missing.isPresent()) {
      throw new IllegalArgumentException(
          values.name(setting) + " needs " + values.name(missing.get()));
    }
    Optional<Setting.Effect<T>> effect = setting.effect();
    if (effect.isPresent()) {
      values.naming(
          setting,
          () -> {
            effect.get().apply(builders, required(setting));
            return builders;
          });
    }
  }

  private <T> T required(Setting<T> setting) {
    return values.get(setting).orElseThrow();
  }

  /** Returns the host name with a suffix, because one host may run several embedded members. */
  private static String defaultName(UUID suffix) {
    String host = LocalAddress.hostName().orElse("member").replaceFirst("\\..*", "");
    return host.substring(0, Math.min(host.length(), HOST_CHARS_MAX))
        + "-"
        + suffix.toString().substring(0, 8);
  }

  // ---- gossip ----

  private boolean asksForGossip() {
    return hasKey()
        || Stream.of(Settings.JOIN, Settings.BIND).anyMatch(values::has)
        || !custom.seedProviders.isEmpty()
        || !custom.gossip.isEmpty();
  }

  private boolean hasKey() {
    return values.has(Settings.KEY) || values.has(Settings.KEY_FILE);
  }

  @SuppressWarnings("ReferenceEquality") // to detect whether the default address was replaced
  private MemberConfig withGossip(Optional<ConsulRole> consul) throws IOException {
    int port = GossipConfig.DEFAULT_PORT;
    boolean namesAddress =
        values.get(Settings.BIND).filter(text -> !text.matches("\\d+")).isPresent();
    boolean offline = hasKey() && !namesAddress && runsOffline();
    InetSocketAddress byDefault =
        hasKey() && !offline ? LocalAddress.parse(":" + port, port) : LocalAddress.loopback(port);
    InetSocketAddress bind =
        values.has(Settings.BIND)
            ? values.naming(
                Settings.BIND, () -> LocalAddress.parse(required(Settings.BIND), byDefault))
            : byDefault;
    GossipConfig config = withStableName(gossip(bind));
    // Prefer the datacenter tag, in case a customization has set it.
    String dc = config.tags().getOrDefault(DATACENTER_TAG, datacenter);
    // Only fall back to a free port if neither the bind nor the advertise address is configured. A
    // fallback port would not be reachable at the advertised address.
    boolean anyPort =
        !values.has(Settings.BIND) && config.bind() == bind && config.advertise().isEmpty();
    GossipConfig announced = announcing(config, dc, consul);
    return new MemberConfig(
        config.node(),
        dc,
        Optional.of(announced),
        anyPort,
        offline && config.bind() == bind,
        Optional.empty(),
        dns(consul),
        mdns(consul),
        consul,
        Optional.empty());
  }

  /**
   * Returns whether the member should run on loopback because the host has no network and none is
   * needed. A member with remote seeds fails to start instead, so that its supervisor retries once
   * the network is up.
   */
  private boolean runsOffline() throws IOException {
    return !values.hasRemoteSeed()
        && custom.seedProviders.isEmpty()
        && !values.has(Settings.ADVERTISE)
        && LocalAddress.all().stream()
            .allMatch(ip -> ip.isLoopbackAddress() || ip.isLinkLocalAddress());
  }

  private GossipConfig gossip(InetSocketAddress bind) throws IOException {
    GossipConfig.Builder gossip = builders.gossip.bind(bind);
    requireEncryption(bind.getAddress());
    requireOneDatacenter();
    values.naming(
        Settings.JOIN,
        () -> SeedSyntax.configure(gossip, values.list(Settings.JOIN), custom.seedProviders));
    // If either address is given as an interface or CIDR block, have the node track that network.
    // The bind address takes precedence.
    for (Setting<String> address : List.of(Settings.ADVERTISE, Settings.BIND)) {
      if (values.has(address)) {
        LocalAddress.network(required(address)).ifPresent(gossip::network);
      }
    }
    return apply(custom.gossip, gossip).build();
  }

  /**
   * Rejects unencrypted gossip on non-loopback addresses, unless it is explicitly allowed. {@link
   * GossipConfig} enforces the same rule, but checking here lets the error message name the
   * relevant settings.
   */
  private void requireEncryption(InetAddress ip) {
    Encryption encryption = values.get(Settings.ENCRYPTION).orElse(Encryption.REQUIRE);
    boolean open = !hasKey() || encryption != Encryption.REQUIRE;
    if (open && !values.has(Settings.ALLOW_UNENCRYPTED) && !ip.isLoopbackAddress()) {
      String reason =
          hasKey()
              ? "while encryption is not required: any host could join; remove "
                  + values.name(Settings.ENCRYPTION)
              : "without a key: any host could read it and join; create a key with"
                  + " 'paceline keygen --file FILE' and give "
                  + values.name(Settings.KEY_FILE)
                  + " FILE";
      throw new UnsafeBindException(
          "will not gossip on %s %s, or give %s"
              .formatted(DisplayText.of(ip), reason, values.name(Settings.ALLOW_UNENCRYPTED)));
    }
  }

  private void requireOneDatacenter() {
    String tagged =
        values.get(Settings.TAG).orElse(Map.of()).getOrDefault(DATACENTER_TAG, datacenter);
    if (!tagged.equals(datacenter)) {
      throw new IllegalArgumentException(
          "tag dc=%s contradicts the datacenter (%s); set the datacenter with %s only"
              .formatted(tagged, datacenter, values.name(Settings.DC)));
    }
  }

  /**
   * Derives the default member name from the data directory path, if there is one. The name must be
   * stable across restarts, because a data directory is tied to a single member name.
   */
  private GossipConfig withStableName(GossipConfig config) {
    if (values.has(Settings.NODE) || !config.node().equals(name) || config.dataDir().isEmpty()) {
      return config;
    }
    String directory = config.dataDir().get().toAbsolutePath().normalize().toString();
    UUID stable = UUID.nameUUIDFromBytes(directory.getBytes(StandardCharsets.UTF_8));
    return config.toBuilder().node(defaultName(stable)).build();
  }

  /**
   * Extends the gossip configuration to advertise this member's datacenter and Consul access to its
   * peers.
   */
  private static GossipConfig announcing(
      GossipConfig gossip, String datacenter, Optional<ConsulRole> consul) {
    GossipConfig.Builder complete = gossip.toBuilder().tag(DATACENTER_TAG, datacenter);
    if (consul.filter(ConsulRole::register).isPresent()) {
      complete.tag(ClusterMember.ACCESS_TAG, datacenter);
      complete.serviceValidator(gossip.serviceValidator().andThen(RegistrySync::requireValid));
    }
    return complete.build();
  }

  // ---- DNS ----

  private Optional<DnsConfig> dns(Optional<ConsulRole> consul) throws IOException {
    if (!values.has(Settings.DNS)) {
      return Optional.empty();
    }
    if (!values.has(Settings.DNS_ALLOW_STALE)
        && consul.filter(Resolver::refusesStale).isPresent()) {
      builders.dns.allowStale(false);
    }
    return Optional.of(builders.dns.build());
  }

  /**
   * Returns whether DNS must refuse to serve stale data, like Consul's {@code allow_stale = false}.
   * This is the case if stale reads are disabled and the member answers from Consul.
   */
  private static boolean refusesStale(ConsulRole consul) {
    return consul.showsConsul()
        && consul.servers().settings().consistency() != ReadConsistency.STALE;
  }

  private Optional<MdnsConfig> mdns(Optional<ConsulRole> consul) throws IOException {
    if (values.has(Settings.MDNS_BROWSE) && consul.filter(ConsulRole::showsConsul).isPresent()) {
      throw new IllegalArgumentException(
          ("%s imports services into the gossip catalog, but this member answers from Consul;"
                  + " set %s to gossip")
              .formatted(values.name(Settings.MDNS_BROWSE), values.name(Settings.CATALOG_SOURCE)));
    }
    List<InetAddress> links = new ArrayList<>();
    for (String link : values.list(Settings.MDNS)) {
      InetSocketAddress address = values.localAddress(Settings.MDNS, link, 0);
      if (address.getPort() != 0) {
        throw new IllegalArgumentException(
            values.name(Settings.MDNS) + " takes no port: it is always 5353");
      }
      links.add(address.getAddress());
    }
    if (links.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(builders.mdns.links(links).build());
  }

  // ---- Consul ----

  private Optional<ConsulRole> consul() throws IOException {
    if (!values.has(Settings.CONSUL)) {
      return Optional.empty();
    }

    return Optional.of(
        new ConsulRole(
            apply(custom.consulServers, consulServers()).build(),
            values.get(Settings.CATALOG_SOURCE).orElse(ServiceSource.CONSUL),
            values.get(Settings.CONSUL_REGISTER).orElse(true),
            asksForGossip() || values.has(Settings.DNS) || values.has(Settings.DC),
            values.naming(Settings.CONSUL_NODE_META, this::nodeMeta),
            values.get(Settings.CONSUL_TAGGED_ADDRESS).orElse(Map.of())));
  }

  private Map<String, String> nodeMeta() {
    if (values.has(Settings.CONSUL_NODE_META)) {
      return NodeDescription.requireValidMeta(required(Settings.CONSUL_NODE_META));
    }
    return values.get(Settings.TAG).orElse(Map.of());
  }

  private LoadedConfig.Builder consulServers() throws IOException {
    values.hasAllOrNone(Settings.CONSUL_CERT_FILE, Settings.CONSUL_KEY_FILE);
    ConsulConfig settings = values.naming(Settings.CONSUL, builders.consul::build);
    LoadedConfig.Builder servers = LoadedConfig.builder(settings);
    values.get(Settings.CONSUL_TOKEN).ifPresent(servers::token);
    if (values.has(Settings.CONSUL_TOKEN_FILE)) {
      Path file = required(Settings.CONSUL_TOKEN_FILE);
      servers.token(values.files().followToken(Settings.CONSUL_TOKEN_FILE, file));
    }
    Optional<PemTls> tls = readConsulTls(settings);
    if (tls.isPresent()) {
      values.files().certificates().put("consul", tls.get());
      servers.tls(tls.get().context());
    }
    return servers;
  }

  private static Optional<PemTls> readConsulTls(ConsulConfig settings) throws KeyFileException {
    try {
      return LoadedConfig.readTls(settings);
    } catch (IOException e) {
      throw new KeyFileException("could not use Consul's TLS files: " + e.getMessage());
    }
  }

  private MemberConfig withoutGossip(ConsulRole consul) throws IOException {
    Set<String> parts = Set.of(Settings.DNS.section(), Settings.CONSUL.section());
    for (Setting<?> setting : values.given()) {
      if (!IDENTITY.contains(setting) && !parts.contains(setting.section())) {
        throw needsGossip(values.name(setting));
      }
    }
    if (!consul.showsConsul()) {
      throw needsGossip(values.name(Settings.CATALOG_SOURCE) + " gossip");
    }
    return client(addressInConsul(consul), Optional.of(consul), Optional.empty());
  }

  /** Returns the configuration of a process that only talks to Consul or to agents. */
  private MemberConfig client(
      String address, Optional<ConsulRole> consul, Optional<LoadedConfig> agents)
      throws IOException {
    return new MemberConfig(
        name,
        datacenter,
        /* gossip= */ Optional.empty(),
        /* anyPort= */ false,
        /* offline= */ false,
        Optional.of(address),
        dns(consul),
        /* mdns= */ Optional.empty(),
        consul,
        agents);
  }

  private String addressInConsul(ConsulRole consul) throws IOException {
    if (!values.has(Settings.ADVERTISE)) {
      return consul.register() ? consul.servers().sourceAddress() : "127.0.0.1";
    }
    return advertisedWithoutGossip();
  }

  private String advertisedWithoutGossip() throws IOException {
    InetSocketAddress given = LocalAddress.parse(required(Settings.ADVERTISE), 0);
    if (given.getPort() != 0) {
      throw needsGossip("a port in " + values.name(Settings.ADVERTISE));
    }
    return given.getAddress().getHostAddress();
  }

  private IllegalArgumentException needsGossip(String what) {
    if (values.has(Settings.AGENT)) {
      return needsMembership(what);
    }
    return new IllegalArgumentException(
        "%s needs gossip, which is off because only Consul is configured: give %s too"
            .formatted(what, values.name(Settings.JOIN)));
  }

  // ---- using agents instead of joining the cluster ----

  private MemberConfig throughAgents() throws IOException {
    for (Setting<?> setting : values.given()) {
      if (!IDENTITY.contains(setting) && !setting.section().equals(Settings.AGENT.section())) {
        throw needsMembership(values.name(setting));
      }
    }
    if (asksForGossip()) {
      throw needsMembership("a change of the gossip configuration");
    }
    LoadedConfig agents = agents();
    String address =
        values.has(Settings.ADVERTISE) ? advertisedWithoutGossip() : agents.sourceAddress();
    return client(address, Optional.empty(), Optional.of(agents));
  }

  private LoadedConfig agents() throws IOException {
    String[] addresses = values.list(Settings.AGENT).toArray(String[]::new);
    LoadedConfig plain = values.naming(Settings.AGENT, () -> LoadedConfig.of(addresses));
    LoadedConfig.Builder agents = plain.toBuilder();
    values.get(Settings.AGENT_TOKEN).ifPresent(agents::token);
    if (values.has(Settings.AGENT_TOKEN_FILE)) {
      Path file = required(Settings.AGENT_TOKEN_FILE);
      agents.token(values.files().followToken(Settings.AGENT_TOKEN_FILE, file));
    }
    if (values.has(Settings.AGENT_CA_FILE)) {
      if (!plain.servers().stream().allMatch(ConsulAddress::tls)) {
        throw new IllegalArgumentException(
            "%s is given, so each address in %s must begin with https://"
                .formatted(values.name(Settings.AGENT_CA_FILE), values.name(Settings.AGENT)));
      }
      try {
        agents.tls(PemTls.client(required(Settings.AGENT_CA_FILE)).context());
      } catch (IOException e) {
        throw new KeyFileException(values.name(Settings.AGENT_CA_FILE) + ": " + e.getMessage());
      }
    }
    return agents.build();
  }

  private IllegalArgumentException needsMembership(String what) {
    return new IllegalArgumentException(
        "%s is for members, but with %s this process is not one: remove one of the two"
            .formatted(what, values.name(Settings.AGENT)));
  }
}
