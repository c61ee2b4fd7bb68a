package io.paceline.gossip.engine;

import io.paceline.gossip.JoinPolicy;
import io.paceline.gossip.catalog.CatalogConfig;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.serf.SerfConfig;
import io.paceline.gossip.swim.SwimConfig;
import io.paceline.gossip.swim.SwimMember;
import io.paceline.service.OrderedMap;
import java.util.List;
import java.util.Map;

/**
 * What an engine has to know before it starts.
 *
 * @param name the local member's name
 * @param address where peers are told to talk to
 * @param tags what the local member says of itself; the catalog's own tag is added
 * @param swim the pace of failure detection and gossip
 * @param serf how the Serf layer behaves
 * @param catalog how the service catalog behaves
 * @param joinPolicy who may become a member
 * @param authenticated whether the driver hands in only what was encrypted with a key of the
 *     cluster
 * @param lastEpoch the catalog epoch of this node's last life, 0 if it has no memory
 * @param preloaded members that all of the cluster knows, this engine from its start: for
 *     simulations that begin with a large cluster; otherwise none
 */
public record EngineConfig(
    String name,
    PeerAddress address,
    Map<String, String> tags,
    SwimConfig swim,
    SerfConfig serf,
    CatalogConfig catalog,
    JoinPolicy joinPolicy,
    boolean authenticated,
    long lastEpoch,
    List<SwimMember> preloaded) {

  public EngineConfig {
    tags = OrderedMap.copyOf(tags);
    preloaded = List.copyOf(preloaded);
  }

  /** The defaults at the given pace, for a node without a memory. */
  public static EngineConfig of(
      String name, PeerAddress address, Map<String, String> tags, SwimConfig swim) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        SerfConfig.of(swim),
        CatalogConfig.DEFAULT,
        JoinPolicy.ALL,
        false,
        0,
        List.of());
  }

  public EngineConfig withSerf(SerfConfig value) {
    return new EngineConfig(
        name, address, tags, swim, value, catalog, joinPolicy, authenticated, lastEpoch, preloaded);
  }

  public EngineConfig withLastEpoch(long value) {
    return new EngineConfig(
        name, address, tags, swim, serf, catalog, joinPolicy, authenticated, value, preloaded);
  }

  public EngineConfig withJoinPolicy(JoinPolicy value) {
    return new EngineConfig(
        name, address, tags, swim, serf, catalog, value, authenticated, lastEpoch, preloaded);
  }

  public EngineConfig withPreloaded(List<SwimMember> value) {
    return new EngineConfig(
        name, address, tags, swim, serf, catalog, joinPolicy, authenticated, lastEpoch, value);
  }

  public EngineConfig withAuthenticated(boolean value) {
    return new EngineConfig(
        name, address, tags, swim, serf, catalog, joinPolicy, value, lastEpoch, preloaded);
  }
}
