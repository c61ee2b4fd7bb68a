package io.paceline.gossip;

import io.paceline.gossip.swim.SwimConfig;
import io.paceline.gossip.swim.SwimConfig.Admission;
import io.paceline.gossip.swim.SwimConfig.Gossip;
import io.paceline.gossip.swim.SwimConfig.Probe;
import io.paceline.gossip.swim.SwimConfig.PushPull;
import io.paceline.gossip.swim.SwimConfig.Suspicion;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timers and limits of failure detection and gossip. The presets are memberlist's. All members
 * of a cluster should use the same timers. Immutable.
 */
public final class GossipTuning {
  // Defaults and rules live in the engine's settings; this class selects which ones are public.
  private final SwimConfig swim;

  private GossipTuning(SwimConfig swim) {
    this.swim = swim;
  }

  /** A builder with the preset for one datacenter. */
  public static Builder lan() {
    return new Builder(SwimConfig.lan());
  }

  /** A builder with the preset for a cluster across datacenters. */
  public static Builder wan() {
    return new Builder(SwimConfig.wan());
  }

  /**
   * A builder with the preset for a single host. Its stream timeout is 10 s instead of memberlist's
   * 1 s, which a starting JVM on a busy host exceeds in its first join.
   */
  public static Builder local() {
    return new Builder(SwimConfig.local()).streamTimeout(Duration.ofSeconds(10));
  }

  /** A builder initialized with these settings. */
  public Builder toBuilder() {
    return new Builder(swim);
  }

  /** The protocol period. Failure detection time grows in proportion. */
  public Duration probeInterval() {
    return swim.probe().interval();
  }

  /** The wait for a direct ack; best the 99th percentile of the round trip. */
  public Duration probeTimeout() {
    return swim.probe().timeout();
  }

  /** How many peers are asked to probe indirectly; 0 disables indirect probes. */
  public int indirectChecks() {
    return swim.probe().indirectChecks();
  }

  /** Whether a ping over TCP is sent along with the indirect probes. */
  public boolean tcpFallback() {
    return swim.probe().tcpFallback();
  }

  /** The most that poor local health stretches the probe interval (memberlist: awareness). */
  public int healthMultiplierMax() {
    return swim.probe().healthMultiplierMax();
  }

  /** The shortest suspicion timeout is this × log10(members) × the probe interval. */
  public int suspicionMultiplier() {
    return swim.suspicion().multiplier();
  }

  /** An unconfirmed suspicion lasts this many times the shortest timeout. */
  public int suspicionTimeoutMaxMultiplier() {
    return swim.suspicion().timeoutMaxMultiplier();
  }

  /** How often queued broadcasts are sent. */
  public Duration gossipInterval() {
    return swim.gossip().interval();
  }

  /** How many random members receive broadcasts in each gossip interval. */
  public int gossipNodes() {
    return swim.gossip().nodes();
  }

  /** How long dead members still receive gossip, so that they can refute. */
  public Duration gossipToTheDeadTime() {
    return swim.gossip().toTheDead();
  }

  /** Each broadcast is sent this × ceil(log10(members + 1)) times. */
  public int retransmitMultiplier() {
    return swim.gossip().retransmitMultiplier();
  }

  /** The time between push/pulls; beyond 32 members it grows with log2(members). */
  public Duration pushPullInterval() {
    return swim.pushPull().interval();
  }

  /** The time limit of one exchange over TCP (memberlist: TCPTimeout). */
  public Duration streamTimeout() {
    return swim.pushPull().streamTimeout();
  }

  /** The limit of alive and suspect members; further ones are rejected. */
  public int membersMax() {
    return swim.admission().membersMax();
  }

  SwimConfig swim() {
    return swim;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GossipTuning that && swim.equals(that.swim);
  }

  @Override
  public int hashCode() {
    return swim.hashCode();
  }

  @Override
  public String toString() {
    return swim.toString();
  }

  /**
   * Overrides settings of a preset. Setters throw {@link IllegalArgumentException} unless the value
   * is positive; only {@link #indirectChecks} accepts 0. Not thread-safe.
   */
  public static final class Builder {
    private SwimConfig swim;

    private Builder(SwimConfig swim) {
      this.swim = swim;
    }

    /** Sets the probe interval and the probe timeout, which must be shorter. */
    public Builder probe(Duration interval, Duration timeout) {
      Probe old = swim.probe();
      swim =
          swim.withProbe(
              new Probe(
                  interval,
                  timeout,
                  old.indirectChecks(),
                  old.tcpFallback(),
                  old.healthMultiplierMax()));
      return this;
    }

    /** Sets {@link GossipTuning#indirectChecks()}. */
    public Builder indirectChecks(int value) {
      Probe old = swim.probe();
      swim =
          swim.withProbe(
              new Probe(
                  old.interval(),
                  old.timeout(),
                  value,
                  old.tcpFallback(),
                  old.healthMultiplierMax()));
      return this;
    }

    /** Sets {@link GossipTuning#tcpFallback()}. */
    public Builder tcpFallback(boolean value) {
      Probe old = swim.probe();
      swim =
          swim.withProbe(
              new Probe(
                  old.interval(),
                  old.timeout(),
                  old.indirectChecks(),
                  value,
                  old.healthMultiplierMax()));
      return this;
    }

    /** Sets {@link GossipTuning#healthMultiplierMax()}. */
    public Builder healthMultiplierMax(int value) {
      Probe old = swim.probe();
      swim =
          swim.withProbe(
              new Probe(
                  old.interval(), old.timeout(), old.indirectChecks(), old.tcpFallback(), value));
      return this;
    }

    /** Sets {@link GossipTuning#suspicionMultiplier()}. */
    public Builder suspicionMultiplier(int value) {
      swim = swim.withSuspicion(new Suspicion(value, swim.suspicion().timeoutMaxMultiplier()));
      return this;
    }

    /** Sets {@link GossipTuning#suspicionTimeoutMaxMultiplier()}. */
    public Builder suspicionTimeoutMaxMultiplier(int value) {
      swim = swim.withSuspicion(new Suspicion(swim.suspicion().multiplier(), value));
      return this;
    }

    /** Sets {@link GossipTuning#gossipInterval()}. */
    public Builder gossipInterval(Duration value) {
      Gossip old = swim.gossip();
      swim =
          swim.withGossip(
              new Gossip(value, old.nodes(), old.toTheDead(), old.retransmitMultiplier()));
      return this;
    }

    /** Sets {@link GossipTuning#gossipNodes()}. */
    public Builder gossipNodes(int value) {
      Gossip old = swim.gossip();
      swim =
          swim.withGossip(
              new Gossip(old.interval(), value, old.toTheDead(), old.retransmitMultiplier()));
      return this;
    }

    /** Sets {@link GossipTuning#gossipToTheDeadTime()}. */
    public Builder gossipToTheDeadTime(Duration value) {
      Gossip old = swim.gossip();
      swim =
          swim.withGossip(
              new Gossip(old.interval(), old.nodes(), value, old.retransmitMultiplier()));
      return this;
    }

    /** Sets {@link GossipTuning#retransmitMultiplier()}. */
    public Builder retransmitMultiplier(int value) {
      Gossip old = swim.gossip();
      swim = swim.withGossip(new Gossip(old.interval(), old.nodes(), old.toTheDead(), value));
      return this;
    }

    /** Sets {@link GossipTuning#pushPullInterval()}. */
    public Builder pushPullInterval(Duration value) {
      swim = swim.withPushPull(new PushPull(value, swim.pushPull().streamTimeout()));
      return this;
    }

    /** Sets {@link GossipTuning#streamTimeout()}. */
    public Builder streamTimeout(Duration value) {
      swim = swim.withPushPull(new PushPull(swim.pushPull().interval(), value));
      return this;
    }

    /** Sets {@link GossipTuning#membersMax()}. */
    public Builder membersMax(int value) {
      swim = swim.withAdmission(new Admission(value));
      return this;
    }

    /** Builds the settings. */
    public GossipTuning build() {
      return new GossipTuning(swim);
    }
  }
}
