package io.paceline.gossip;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.Arguments;
import io.paceline.gossip.swim.Mechanism;
import io.paceline.gossip.swim.SwimConfig;
import io.paceline.gossip.swim.SwimConfig.Admission;
import io.paceline.gossip.swim.SwimConfig.Gossip;
import io.paceline.gossip.swim.SwimConfig.Probe;
import io.paceline.gossip.swim.SwimConfig.PushPull;
import io.paceline.gossip.swim.SwimConfig.Suspicion;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;

/**
 * The timers and limits of failure detection and gossip. The presets are memberlist's. All members
 * of a cluster should use the same timers. Immutable.
 */
@AutoValue
public abstract class GossipTuning {

  /** The presets, for selecting one by name. */
  public enum Profile {
    /** The timing of {@link GossipTuning#lan}. */
    LAN,
    /** The timing of {@link GossipTuning#wan}. */
    WAN,
    /** The timing of {@link GossipTuning#local}. */
    LOCAL;

    /** Returns a builder with this preset. */
    public Builder tuning() {
      return switch (this) {
        case LAN -> lan();
        case WAN -> wan();
        case LOCAL -> local();
      };
    }
  }

  GossipTuning() {}

  /** Returns a builder with the default timing, which is that of {@link #lan}. */
  public static Builder builder() {
    return lan();
  }

  /** Returns a builder with the preset for a single datacenter. */
  public static Builder lan() {
    return preset(SwimConfig.lan());
  }

  /** Returns a builder with the preset for a cluster that spans datacenters. */
  public static Builder wan() {
    return preset(SwimConfig.wan());
  }

  /**
   * Returns a builder with the preset for a single host. Its stream timeout is 10 s instead of
   * memberlist's 1 s, which a starting JVM on a busy host exceeds during its first join.
   */
  public static Builder local() {
    return preset(SwimConfig.local()).streamTimeout(Duration.ofSeconds(10));
  }

  private static Builder preset(SwimConfig swim) {
    return new AutoValue_GossipTuning.Builder()
        .probeInterval(swim.probe().interval())
        .probeTimeout(swim.probe().timeout())
        .indirectChecks(swim.probe().indirectChecks())
        .tcpFallback(swim.probe().tcpFallback())
        .healthMultiplierMax(swim.probe().healthMultiplierMax())
        .suspicionMultiplier(swim.suspicion().multiplier())
        .suspicionTimeoutMaxMultiplier(swim.suspicion().timeoutMaxMultiplier())
        .gossipInterval(swim.gossip().interval())
        .gossipNodes(swim.gossip().nodes())
        .gossipToTheDeadTime(swim.gossip().toTheDead())
        .retransmitMultiplier(swim.gossip().retransmitMultiplier())
        .pushPullInterval(swim.pushPull().interval())
        .streamTimeout(swim.pushPull().streamTimeout())
        .membersMax(swim.admission().membersMax());
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /**
   * Returns the time between two probes (SWIM: protocol period). The time to detect a failure grows
   * in proportion to it.
   */
  public abstract Duration probeInterval();

  /**
   * Returns how long to wait for a direct ack. Ideally, it is the 99th percentile of the round
   * trip.
   */
  public abstract Duration probeTimeout();

  /** Returns how many peers are asked to probe indirectly; 0 disables indirect probes. */
  public abstract int indirectChecks();

  /** Returns whether a ping over TCP is sent along with the indirect probes. */
  public abstract boolean tcpFallback();

  /**
   * Returns the largest factor by which poor local health stretches the probe interval (memberlist:
   * awareness).
   */
  public abstract int healthMultiplierMax();

  /**
   * Returns the factor of the minimum suspicion timeout, which is this value × log10(members) × the
   * probe interval.
   */
  public abstract int suspicionMultiplier();

  /** Returns how many times longer than the minimum timeout an unconfirmed suspicion lasts. */
  public abstract int suspicionTimeoutMaxMultiplier();

  /** Returns how often queued broadcasts are sent. */
  public abstract Duration gossipInterval();

  /** Returns how many random members receive broadcasts in each gossip interval. */
  public abstract int gossipNodes();

  /** Returns how long dead members still receive gossip, so that they can refute. */
  public abstract Duration gossipToTheDeadTime();

  /**
   * Returns the factor of the retransmit limit. Each broadcast is sent this value ×
   * ceil(log10(members + 1)) times.
   */
  public abstract int retransmitMultiplier();

  /**
   * Returns the time between push/pulls. Beyond 32 members, the actual time grows with
   * log2(members).
   */
  public abstract Duration pushPullInterval();

  /** Returns the timeout of one exchange over TCP (memberlist: TCPTimeout). */
  public abstract Duration streamTimeout();

  /** Returns the maximum number of alive and suspect members. Further members are rejected. */
  public abstract int membersMax();

  /**
   * Returns how often the cluster dials a failed member (Serf: ReconnectInterval). The sides of a
   * partition merge about this long after it has healed. Default: 30 s.
   */
  public abstract Optional<Duration> reconnectInterval();

  /**
   * Returns how long a member that has failed or left is remembered (Serf: ReconnectTimeout,
   * TombstoneTimeout). A failed member is dialed throughout that time. A member that is cut off for
   * longer reports its peers' services as absent, and finds the peers again only through its seeds.
   * Default: 24 hours, or three days for a failed member of Consul's LAN pool.
   */
  public abstract Optional<Duration> reconnectTimeout();

  /** Returns the engine's settings, which hold the defaults and the rules. */
  final SwimConfig swim() {
    return new SwimConfig(
        new Probe(
            probeInterval(),
            probeTimeout(),
            indirectChecks(),
            tcpFallback(),
            healthMultiplierMax()),
        new Suspicion(suspicionMultiplier(), suspicionTimeoutMaxMultiplier()),
        new Gossip(gossipInterval(), gossipNodes(), gossipToTheDeadTime(), retransmitMultiplier()),
        new PushPull(pushPullInterval(), streamTimeout()),
        new Admission(membersMax()),
        EnumSet.allOf(Mechanism.class));
  }

  /** A builder that overrides the settings of a preset. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {

    Builder() {}

    /** Sets the probe interval and the probe timeout, which must be shorter. */
    public Builder probe(Duration interval, Duration timeout) {
      return probeInterval(interval).probeTimeout(timeout);
    }

    /** Sets {@link GossipTuning#indirectChecks()}. */
    public abstract Builder indirectChecks(int value);

    /** Sets {@link GossipTuning#tcpFallback()}. */
    public abstract Builder tcpFallback(boolean value);

    /** Sets {@link GossipTuning#healthMultiplierMax()}. */
    public abstract Builder healthMultiplierMax(int value);

    /** Sets {@link GossipTuning#suspicionMultiplier()}. */
    public abstract Builder suspicionMultiplier(int value);

    /** Sets {@link GossipTuning#suspicionTimeoutMaxMultiplier()}. */
    public abstract Builder suspicionTimeoutMaxMultiplier(int value);

    /** Sets {@link GossipTuning#gossipInterval()}. */
    public abstract Builder gossipInterval(Duration value);

    /** Sets {@link GossipTuning#gossipNodes()}. */
    public abstract Builder gossipNodes(int value);

    /** Sets {@link GossipTuning#gossipToTheDeadTime()}. */
    public abstract Builder gossipToTheDeadTime(Duration value);

    /** Sets {@link GossipTuning#retransmitMultiplier()}. */
    public abstract Builder retransmitMultiplier(int value);

    /** Sets {@link GossipTuning#pushPullInterval()}. */
    public abstract Builder pushPullInterval(Duration value);

    /** Sets {@link GossipTuning#streamTimeout()}. */
    public abstract Builder streamTimeout(Duration value);

    /** Sets {@link GossipTuning#membersMax()}. */
    public abstract Builder membersMax(int value);

    /** Sets {@link GossipTuning#reconnectInterval()}. */
    public abstract Builder reconnectInterval(Duration value);

    /** Sets {@link GossipTuning#reconnectTimeout()}. */
    public abstract Builder reconnectTimeout(Duration value);

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException unless all values are positive; only {@link #indirectChecks}
     *     may be 0
     */
    public GossipTuning build() {
      GossipTuning tuning = autoBuild();
      tuning.swim(); // checks the values
      tuning.reconnectInterval().ifPresent(time -> Arguments.positive("reconnect interval", time));
      tuning.reconnectTimeout().ifPresent(time -> Arguments.positive("reconnect timeout", time));
      return tuning;
    }

    abstract Builder probeInterval(Duration value);

    abstract Builder probeTimeout(Duration value);

    abstract GossipTuning autoBuild();
  }
}
