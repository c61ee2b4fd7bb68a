package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.GossipSecurity;
import io.paceline.gossip.wire.KeyringFile;
import io.paceline.validation.Arguments;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link GossipNode}. Immutable. Start with a preset and override settings
 * as needed:
 *
 * <pre>{@code
 * GossipConfig config =
 *     GossipConfig.lan("web-1").bind("10.0.0.5", 7946).seeds("10.0.0.1").key(key).build();
 * }</pre>
 */
public final class GossipConfig {
  /** The port of memberlist and Serf. */
  public static final int DEFAULT_PORT = 7946;

  private final NodeSettings settings;

  private GossipConfig(NodeSettings settings) {
    this.settings = settings;
  }

  /** A builder with the timing for one datacenter, the default of Serf and Consul. */
  public static Builder lan(String name) {
    return new Builder(new NodeSettings(name, GossipTuning.lan().build()));
  }

  /** A builder with the timing for a cluster across datacenters. */
  public static Builder wan(String name) {
    return new Builder(new NodeSettings(name, GossipTuning.wan().build()));
  }

  /** A builder with the timing for a single host, for development and tests. */
  public static Builder local(String name) {
    return new Builder(new NodeSettings(name, GossipTuning.local().build()));
  }

  /** A builder initialized with these settings. */
  public Builder toBuilder() {
    return new Builder(settings.copy());
  }

  /** The node's name. It must be unique in the cluster; a duplicate causes a name conflict. */
  public String name() {
    return settings.name;
  }

  /** The UDP and TCP address to listen on; port 0 selects a free port. */
  public InetSocketAddress bind() {
    return settings.bind;
  }

  /** If absent, the bound address is advertised or, for a wildcard, a private address. */
  public Optional<InetSocketAddress> advertise() {
    return settings.advertise;
  }

  /** The interface or CIDR block in which the node follows address changes. */
  public Optional<String> network() {
    return settings.network;
  }

  /** The members to join through. Their names are resolved again while the node runs. */
  public List<String> seeds() {
    return settings.seeds;
  }

  /** The node's initial metadata, at most 512 bytes encoded. */
  public Map<String, String> tags() {
    return settings.tags;
  }

  /** The timers and limits of failure detection and gossip. */
  public GossipTuning tuning() {
    return settings.tuning;
  }

  /** How long {@link GossipNode#close} waits for a graceful leave. */
  public Duration leaveTimeout() {
    return settings.leaveTimeout;
  }

  /** Whether a node with keys rejects unencrypted messages. */
  public boolean verifyIncoming() {
    return settings.verifyIncoming;
  }

  /** Whether a node with keys encrypts its messages. */
  public boolean verifyOutgoing() {
    return settings.verifyOutgoing;
  }

  /** Whether unencrypted gossip is allowed on a non-loopback address. */
  public boolean allowUnencrypted() {
    return settings.allowUnencrypted;
  }

  /** The allowed addresses of peers; empty allows all. */
  public List<Cidr> allow() {
    return settings.joinPolicy.allow();
  }

  /** The label that separates this cluster from others on the network. */
  public Optional<String> label() {
    return Optional.of(settings.label).filter(label -> !label.isEmpty());
  }

  /** Whether outgoing messages are compressed; peers accept both forms. */
  public boolean compression() {
    return settings.compression;
  }

  /** Where the node stores state across restarts; if absent, nothing is stored. */
  public Optional<Path> dataDirectory() {
    return settings.dataDirectory;
  }

  /** The datacenter whose Consul LAN pool the node joins. */
  public Optional<String> consulLanPool() {
    return settings.consulLanPool.map(ConsulLanPool::datacenter);
  }

  /** How the node takes part in linking datacenters. */
  public WanConfig wanConfig() {
    return settings.wan;
  }

  NodeSettings settings() {
    return settings;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GossipConfig that && settings.values().equals(that.settings.values());
  }

  @Override
  public int hashCode() {
    return settings.values().hashCode();
  }

  @Override
  public String toString() {
    return "GossipConfig[name=%s, bind=%s, seeds=%s]".formatted(name(), bind(), seeds());
  }

  /**
   * Builds a configuration; most nodes need a bind address, seeds and a key. Setters throw {@link
   * IllegalArgumentException} for an invalid value. Not thread-safe.
   */
  public static final class Builder {
    private final NodeSettings settings;

    private Builder(NodeSettings settings) {
      this.settings = settings;
    }

    /** Replaces the name passed to the preset. */
    public Builder name(String value) {
      settings.name = ConfigRules.requireName(value);
      return this;
    }

    /** The address to listen on. Default: port 7946 on loopback. */
    public Builder bind(InetSocketAddress value) {
      settings.bind = ConfigRules.requireResolved("bind address", value);
      return this;
    }

    /**
     * The host name or IP address to listen on, resolved immediately. Port 0 selects a free port.
     */
    public Builder bind(String host, int port) {
      return bind(new InetSocketAddress(host, port));
    }

    /** The address advertised from behind NAT. See {@link GossipConfig#advertise()}. */
    public Builder advertise(InetSocketAddress value) {
      settings.advertise = Optional.of(ConfigRules.requireAdvertisable(value));
      return this;
    }

    /** The host name or IP address to advertise, resolved immediately. */
    public Builder advertise(String host, int port) {
      return advertise(new InetSocketAddress(host, port));
    }

    /**
     * The interface or CIDR block, such as {@code eth0} or {@code 10.0.0.0/8}, from which {@link
     * LocalAddress#find} selected {@code bind} (or {@code advertise}, if bound to a wildcard). The
     * node follows changes of this host's address there. Default: none.
     */
    public Builder network(String value) {
      settings.network = Optional.of(value);
      return this;
    }

    /** Replaces the seeds, {@code HOST} or {@code HOST:PORT}. Default: none, a cluster of one. */
    public Builder seeds(List<String> value) {
      settings.seeds = ConfigRules.requireSeeds(value);
      return this;
    }

    /** Replaces the seeds, {@code HOST} or {@code HOST:PORT}. */
    public Builder seeds(String... value) {
      return seeds(List.of(value));
    }

    /** Replaces all tags. */
    public Builder tags(Map<String, String> value) {
      settings.tags = ConfigRules.requireTags(value);
      return this;
    }

    /** Adds one tag. */
    public Builder tag(String key, String value) {
      Map<String, String> tags = new LinkedHashMap<>(settings.tags);
      tags.put(key, value);
      return tags(tags);
    }

    /** The timing of failure detection and gossip. Default: the preset's timing. */
    public Builder tuning(GossipTuning value) {
      settings.tuning = requireNonNull(value, "tuning");
      return this;
    }

    /** One AES key of 16, 24 or 32 bytes; it is copied. */
    public Builder key(byte[] value) {
      return keys(List.of(Bytes.copyOf(value)));
    }

    /**
     * Several keys, the primary first: all decrypt, the primary encrypts. With a data directory,
     * later key rotations survive a restart until other keys are configured here.
     */
    public Builder keys(List<Bytes> value) {
      value.forEach(GossipSecurity::requireKey);
      settings.keys = List.copyOf(value);
      return this;
    }

    /**
     * The {@link #keys} as {@code paceline keygen} writes them: one key in base64, or Serf's
     * keyring, a JSON array of such keys.
     *
     * @throws IllegalArgumentException if the text is neither; the message does not quote it
     */
    public Builder keyring(String text) {
      return keys(KeyringFile.parse(text).keys());
    }

    /**
     * Whether to reject unencrypted messages. Default: true. Disable it only while migrating a
     * cluster to encryption: on all nodes, add keys with both checks off, then enable {@code
     * verifyOutgoing}, then this check.
     */
    public Builder verifyIncoming(boolean value) {
      settings.verifyIncoming = value;
      return this;
    }

    /**
     * Whether to encrypt outgoing messages. Default: true. Disable it only while migrating a
     * cluster to encryption; see {@link #verifyIncoming}.
     */
    public Builder verifyOutgoing(boolean value) {
      settings.verifyOutgoing = value;
      return this;
    }

    /** Accepts packets, streams and members only from these CIDR blocks. */
    public Builder allow(List<Cidr> value) {
      settings.joinPolicy = settings.joinPolicy.withAllow(value);
      return this;
    }

    /**
     * A hook that decides whether to admit a peer that is new, rejoins or changes its tags
     * (memberlist: {@code AliveDelegate}). It runs on the event loop, so it must not block or call
     * the node. An exception rejects the peer. Without a key, the input is an unverified claim.
     */
    public Builder accept(Predicate<Member> value) {
      settings.joinPolicy = settings.joinPolicy.withAccept(value);
      return this;
    }

    /**
     * A hook that checks the peer's member list during a join, under the rules of {@link #accept}
     * (memberlist: {@code MergeDelegate}). A rejection cancels the push/pull; gossip can still add
     * members.
     */
    public Builder merge(Predicate<List<Member>> value) {
      settings.joinPolicy = settings.joinPolicy.withMerge(value);
      return this;
    }

    /**
     * Required to listen on a non-loopback address without a key, or with {@code verifyIncoming} or
     * {@code verifyOutgoing} off.
     */
    public Builder allowUnencrypted(boolean value) {
      settings.allowUnencrypted = value;
      return this;
    }

    /** Keeps clusters that share a network apart. Default: none. */
    public Builder label(String value) {
      settings.label = ConfigRules.requireLabel(value);
      return this;
    }

    /** Whether to compress outgoing messages. Default: true, as in memberlist. */
    public Builder compression(boolean value) {
      settings.compression = value;
      return this;
    }

    /** The directory for state that survives a restart, created if necessary. Default: none. */
    public Builder dataDirectory(Path value) {
      settings.dataDirectory = Optional.of(value);
      return this;
    }

    /**
     * Makes the node a client in Consul's LAN pool. The servers then register it in their catalog,
     * with a {@code serfHealth} check. Use the servers' {@code encrypt} value as the key. Seeds
     * without a port use 8301. Of Consul's tags, only {@code id} and {@code build} can be
     * overridden.
     */
    public Builder consulLanPool(String datacenter) {
      settings.consulLanPool = Optional.of(new ConsulLanPool(datacenter));
      return this;
    }

    /**
     * Restricts the addresses that health checks may connect to, for nodes that accept check
     * definitions from clients. Default: all addresses. A host name is resolved on each run. Unless
     * all of its addresses are allowed, the result is critical and nothing is sent.
     */
    public Builder checkTargets(Predicate<? super InetAddress> value) {
      settings.checkTargets = requireNonNull(value, "checkTargets");
      return this;
    }

    /** Links to other datacenters. Default: the node imports through the gateways of its pool. */
    public Builder wan(WanConfig value) {
      settings.wan = requireNonNull(value, "wan");
      return this;
    }

    /** The time limit of the leave in {@link GossipNode#close}; zero skips it. Default: 5 s. */
    public Builder leaveTimeout(Duration value) {
      settings.leaveTimeout = Arguments.notNegative("leave timeout", value);
      return this;
    }

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if settings contradict each other; the message names them
     */
    public GossipConfig build() {
      ConfigRules.check(settings);
      return new GossipConfig(settings.copy());
    }
  }
}
