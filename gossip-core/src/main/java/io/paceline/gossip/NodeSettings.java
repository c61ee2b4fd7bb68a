package io.paceline.gossip;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.engine.EngineConfig;
import io.paceline.gossip.engine.JoinPolicy;
import io.paceline.gossip.internal.GossipSecurity;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.netty.NettyDriver;
import io.paceline.gossip.serf.SerfConfig;
import io.paceline.gossip.wan.Pool;
import io.paceline.gossip.wire.Keyring;
import io.paceline.gossip.wire.WireOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The values of a {@link GossipConfig}, and the settings of each layer that follow from them. Only
 * a builder changes its copy; every value is immutable.
 */
final class NodeSettings {
  String name;
  InetSocketAddress bind =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), GossipConfig.DEFAULT_PORT);
  Optional<InetSocketAddress> advertise = Optional.empty();
  Optional<String> network = Optional.empty();
  List<String> seeds = List.of();
  Map<String, String> tags = Map.of();
  GossipTuning tuning;
  List<Bytes> keys = List.of();
  boolean verifyIncoming = true;
  boolean verifyOutgoing = true;
  boolean allowUnencrypted;
  JoinPolicy joinPolicy = JoinPolicy.ALL;
  String label = "";
  boolean compression = true;
  Optional<Path> dataDirectory = Optional.empty();
  Optional<ConsulLanPool> consulLanPool = Optional.empty();
  Predicate<? super InetAddress> checkTargets = address -> true;
  Duration leaveTimeout = Duration.ofSeconds(5);
  WanConfig wan = WanConfig.builder().build();

  NodeSettings(String name, GossipTuning tuning) {
    this.name = ConfigRules.requireName(name);
    this.tuning = tuning;
  }

  NodeSettings copy() {
    NodeSettings copy = new NodeSettings(name, tuning);
    copy.bind = bind;
    copy.advertise = advertise;
    copy.network = network;
    copy.seeds = seeds;
    copy.tags = tags;
    copy.keys = keys;
    copy.verifyIncoming = verifyIncoming;
    copy.verifyOutgoing = verifyOutgoing;
    copy.allowUnencrypted = allowUnencrypted;
    copy.joinPolicy = joinPolicy;
    copy.label = label;
    copy.compression = compression;
    copy.dataDirectory = dataDirectory;
    copy.consulLanPool = consulLanPool;
    copy.checkTargets = checkTargets;
    copy.leaveTimeout = leaveTimeout;
    copy.wan = wan;
    return copy;
  }

  /** All values, for comparison. */
  List<Object> values() {
    return List.of(
        name,
        bind,
        advertise,
        network,
        seeds,
        tags,
        tuning,
        keys,
        verifyIncoming,
        verifyOutgoing,
        allowUnencrypted,
        joinPolicy,
        label,
        compression,
        dataDirectory,
        consulLanPool,
        checkTargets,
        leaveTimeout,
        wan);
  }

  GossipSecurity security() {
    return new GossipSecurity(keys, verifyIncoming, verifyOutgoing, allowUnencrypted);
  }

  /**
   * The tags announced to peers, given the node's own tags and its bound WAN port.
   *
   * @throws IllegalArgumentException if they are too large, or Consul would reject one
   */
  Map<String, String> announced(Map<String, String> own, int wanPort) {
    Map<String, String> all =
        new LinkedHashMap<>(consulLanPool.map(pool -> pool.announced(name, own)).orElse(own));
    all.putAll(Pool.tags(wan, wanPort));
    return ConfigRules.requireTags(all);
  }

  /** Adds the default port to seeds that have none; Consul's LAN pool has its own default. */
  List<String> withPort(List<String> written) {
    int port = consulLanPool.isPresent() ? ConsulLanPool.DEFAULT_PORT : GossipConfig.DEFAULT_PORT;
    return written.stream()
        .map(seed -> HostAndPort.parse(seed, port).toString())
        .distinct()
        .toList();
  }

  SerfConfig serf() {
    return consulLanPool.isPresent()
        ? SerfConfig.consul(tuning.swim())
        : SerfConfig.of(tuning.swim());
  }

  EngineConfig engine(PeerAddress address, boolean hasKeys, int wanPort) {
    return EngineConfig.of(name, address, announced(tags, wanPort), tuning.swim())
        .withSerf(serf())
        .withJoinPolicy(joinPolicy)
        .withAuthenticated(hasKeys && verifyIncoming);
  }

  NettyDriver.Settings driver(Optional<Keyring> keyring) {
    WireOptions wire =
        new WireOptions(label, keyring.orElse(null), compression, verifyIncoming, verifyOutgoing);
    return new NettyDriver.Settings(name, bind, wire, tuning.streamTimeout(), joinPolicy::allows);
  }
}
