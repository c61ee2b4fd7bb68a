package io.paceline.gossip.internal.engine;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.SerfConfig;
import io.paceline.gossip.internal.swim.SwimConfig;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** The configuration of an engine. Immutable. */
@AutoValue
public abstract class EngineConfig {
  EngineConfig() {}

  /**
   * Returns a builder with the given values and defaults for the rest. The defaults assume no
   * stored state.
   */
  public static Builder builder(
      String name, PeerAddress address, Map<String, String> tags, SwimConfig swim) {
    return new AutoValue_EngineConfig.Builder()
        .name(name)
        .address(address)
        .tags(OrderedMap.copyOf(tags))
        .swim(swim)
        .serf(SerfConfig.DEFAULT)
        .allowList(_ -> true)
        .authenticated(false)
        .takenPort(OptionalInt.empty())
        .lastEpoch(0)
        .startTime(Instant.EPOCH);
  }

  public abstract String name();

  /** Returns the advertised address. */
  public abstract PeerAddress address();

  /** Returns the local member's tags. The engine adds the catalog's own tag to them. */
  public abstract Map<String, String> tags();

  /** Returns the timings for failure detection and gossip. */
  public abstract SwimConfig swim();

  public abstract SerfConfig serf();

  /** Returns a predicate that tests whether a member's address is allowed. */
  public abstract Predicate<InetAddress> allowList();

  /** Returns whether the driver only delivers messages that were encrypted with a cluster key. */
  public abstract boolean authenticated();

  /** Returns the port that this node wanted, if another process on this host had it. */
  public abstract OptionalInt takenPort();

  /** Returns the catalog epoch from this node's previous run, or 0 if unknown. */
  public abstract long lastEpoch();

  /**
   * Returns the wall-clock startup time. Used only to put an upper bound on Lamport times, as a
   * defense against forged values.
   */
  public abstract Instant startTime();

  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    public abstract Builder serf(SerfConfig value);

    public abstract Builder allowList(Predicate<InetAddress> value);

    public abstract Builder authenticated(boolean value);

    public abstract Builder takenPort(OptionalInt value);

    public abstract Builder lastEpoch(long value);

    public abstract Builder startTime(Instant value);

    public abstract EngineConfig build();

    abstract Builder name(String value);

    abstract Builder address(PeerAddress value);

    abstract Builder tags(Map<String, String> value);

    abstract Builder swim(SwimConfig value);
  }
}
