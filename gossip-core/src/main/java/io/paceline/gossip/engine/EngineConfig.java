package io.paceline.gossip.engine;

import io.paceline.collect.OrderedMap;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.replication.ReplicationConfig;
import io.paceline.gossip.serf.SerfConfig;
import io.paceline.gossip.swim.SwimConfig;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an engine.
 *
 * @param name the local member's name
 * @param address the advertised address
 * @param tags the local member's tags; the catalog's own tag is added
 * @param swim the timing of failure detection and gossip
 * @param serf how the Serf layer behaves
 * @param catalog how the service catalog behaves
 * @param joinPolicy decides which processes may join
 * @param authenticated whether the driver delivers only messages encrypted with a key of the
 *     cluster
 * @param lastEpoch the catalog epoch of this node's previous run, 0 if unknown
 * @param startTime the wall clock at the start; it only limits forged Lamport times
 * @param preloaded members known to the whole cluster from the start; null except in simulations
 *     that begin with a large cluster
 */
public record EngineConfig(
    String name,
    PeerAddress address,
    Map<String, String> tags,
    SwimConfig swim,
    SerfConfig serf,
    ReplicationConfig catalog,
    JoinPolicy joinPolicy,
    boolean authenticated,
    long lastEpoch,
    Instant startTime,
    @Nullable PreloadedMembers preloaded) {

  public EngineConfig {
    tags = OrderedMap.copyOf(tags);
  }

  /** The defaults for the given timing, for a node without stored state. */
  public static EngineConfig of(
      String name, PeerAddress address, Map<String, String> tags, SwimConfig swim) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        SerfConfig.of(swim),
        ReplicationConfig.DEFAULT,
        JoinPolicy.ALL,
        false,
        0,
        Instant.EPOCH,
        null);
  }

  public EngineConfig withSerf(SerfConfig value) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        value,
        catalog,
        joinPolicy,
        authenticated,
        lastEpoch,
        startTime,
        preloaded);
  }

  public EngineConfig withLastEpoch(long value) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        serf,
        catalog,
        joinPolicy,
        authenticated,
        value,
        startTime,
        preloaded);
  }

  public EngineConfig withStartTime(Instant value) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        serf,
        catalog,
        joinPolicy,
        authenticated,
        lastEpoch,
        value,
        preloaded);
  }

  public EngineConfig withJoinPolicy(JoinPolicy value) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        serf,
        catalog,
        value,
        authenticated,
        lastEpoch,
        startTime,
        preloaded);
  }

  public EngineConfig withPreloaded(PreloadedMembers value) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        serf,
        catalog,
        joinPolicy,
        authenticated,
        lastEpoch,
        startTime,
        value);
  }

  public EngineConfig withAuthenticated(boolean value) {
    return new EngineConfig(
        name,
        address,
        tags,
        swim,
        serf,
        catalog,
        joinPolicy,
        value,
        lastEpoch,
        startTime,
        preloaded);
  }
}
