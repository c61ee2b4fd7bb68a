package io.paceline.gossip.engine;

import com.google.auto.value.AutoValue;
import io.paceline.collect.OrderedMap;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.replication.ReplicationConfig;
import io.paceline.gossip.serf.SerfConfig;
import io.paceline.gossip.swim.SwimConfig;
import java.time.Instant;
import java.util.Map;

/** The configuration of an engine. Immutable. */
@AutoValue
public abstract class EngineConfig {
  EngineConfig() {}

  /** A builder with the defaults for the given timing, for a node without stored state. */
  public static Builder builder(
      String name, PeerAddress address, Map<String, String> tags, SwimConfig swim) {
    return new AutoValue_EngineConfig.Builder()
        .name(name)
        .address(address)
        .tags(OrderedMap.copyOf(tags))
        .swim(swim)
        .serf(SerfConfig.of(swim))
        .catalog(ReplicationConfig.DEFAULT)
        .joinPolicy(JoinPolicy.ALL)
        .authenticated(false)
        .lastEpoch(0)
        .startTime(Instant.EPOCH);
  }

  /** The local member's name. */
  public abstract String name();

  /** The advertised address. */
  public abstract PeerAddress address();

  /** The local member's tags; the catalog's own tag is added. */
  public abstract Map<String, String> tags();

  /** The timing of failure detection and gossip. */
  public abstract SwimConfig swim();

  /** How the Serf layer behaves. */
  public abstract SerfConfig serf();

  /** How the service catalog behaves. */
  public abstract ReplicationConfig catalog();

  /** Decides which processes may join. */
  public abstract JoinPolicy joinPolicy();

  /** Whether the driver delivers only messages encrypted with a key of the cluster. */
  public abstract boolean authenticated();

  /** The catalog epoch of this node's previous run, 0 if unknown. */
  public abstract long lastEpoch();

  /** The wall clock at the start; it only limits forged Lamport times. */
  public abstract Instant startTime();

  /** Collects the settings. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    public abstract Builder serf(SerfConfig value);

    public abstract Builder joinPolicy(JoinPolicy value);

    public abstract Builder authenticated(boolean value);

    public abstract Builder lastEpoch(long value);

    public abstract Builder startTime(Instant value);

    public abstract EngineConfig build();

    abstract Builder name(String value);

    abstract Builder address(PeerAddress value);

    abstract Builder tags(Map<String, String> value);

    abstract Builder swim(SwimConfig value);

    abstract Builder catalog(ReplicationConfig value);
  }
}
