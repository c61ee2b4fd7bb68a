package io.paceline.gossip.swim;

import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.DisplayText;
import java.time.Duration;

/**
 * Settings for failure detection and gossip, grouped by concern. The presets are memberlist's, so
 * that a Paceline node matches the timing of the cluster that it joins.
 *
 * @param probe probe interval and timeout
 * @param suspicion how long a suspect has to refute
 * @param gossip how broadcasts are spread
 * @param pushPull how full state is exchanged
 * @param admission the limit on members
 */
public record SwimConfig(
    Probe probe, Suspicion suspicion, Gossip gossip, PushPull pushPull, Admission admission) {

  /**
   * SWIM section 3.1: one member per protocol period, usually the one that has been silent for
   * longest.
   *
   * @param interval the protocol period; detection time grows in proportion
   * @param timeout how long the direct ack is awaited before indirect probes start; set it to the
   *     99th percentile of the round trip
   * @param indirectChecks how many peers are asked to probe indirectly; 0 disables indirect probes
   * @param tcpFallback whether a ping over TCP is tried in parallel, which distinguishes lost
   *     datagrams from a dead member
   * @param healthMultiplierMax the interval stretches by up to this factor while local health is
   *     degraded (Lifeguard)
   */
  public record Probe(
      Duration interval,
      Duration timeout,
      int indirectChecks,
      boolean tcpFallback,
      int healthMultiplierMax) {
    public Probe {
      Arguments.positive("probe interval", interval);
      Arguments.positive("probe timeout", timeout);
      if (timeout.compareTo(interval) >= 0) {
        throw new IllegalArgumentException(
            "probe timeout ("
                + DisplayText.of(timeout)
                + ") must be < probe interval ("
                + DisplayText.of(interval)
                + ")");
      }
      requireAtLeast("indirect checks", indirectChecks, 0);
      requireAtLeast("health multiplier maximum", healthMultiplierMax, 1);
    }
  }

  /**
   * SWIM section 4.2 with Lifeguard's dynamic timeout.
   *
   * @param multiplier the shortest timeout is multiplier × log10(n) × probe interval
   * @param timeoutMaxMultiplier the longest timeout, without any confirmation, is the shortest
   *     times this
   */
  public record Suspicion(int multiplier, int timeoutMaxMultiplier) {
    public Suspicion {
      requireAtLeast("suspicion multiplier", multiplier, 1);
      requireAtLeast("suspicion maximum multiplier", timeoutMaxMultiplier, 1);
    }
  }

  /**
   * SWIM section 4.1: broadcasts are piggybacked on probes and sent in gossip packets.
   *
   * @param interval how often gossip packets are sent
   * @param nodes to how many random members each time
   * @param toTheDead how long dead members are kept, so that they can refute
   * @param retransmitMultiplier each broadcast is sent multiplier × ceil(log10(n + 1)) times
   */
  public record Gossip(Duration interval, int nodes, Duration toTheDead, int retransmitMultiplier) {
    public Gossip {
      Arguments.positive("gossip interval", interval);
      requireAtLeast("gossip nodes", nodes, 1);
      Arguments.positive("gossip to the dead time", toTheDead);
      requireAtLeast("retransmit multiplier", retransmitMultiplier, 1);
    }
  }

  /**
   * Anti-entropy with one random member.
   *
   * @param interval how often, up to 32 members; beyond that it stretches with log2(n)
   * @param streamTimeout how long one exchange over TCP may go without progress
   */
  public record PushPull(Duration interval, Duration streamTimeout) {
    public PushPull {
      Arguments.positive("push/pull interval", interval);
      Arguments.positive("stream timeout", streamTimeout);
    }
  }

  /**
   * The bound on the member table.
   *
   * @param membersMax members that are alive or suspect, the local one included; further ones are
   *     rejected
   */
  public record Admission(int membersMax) {
    /**
     * The default limit: twice the largest measured cluster, so that all its members can be
     * replaced at once.
     */
    static final Admission DEFAULT = new Admission(20_000);

    public Admission {
      requireAtLeast("members maximum", membersMax, 1);
    }
  }

  /** Returns the preset for a single datacenter. */
  public static SwimConfig lan() {
    return new SwimConfig(
        new Probe(Duration.ofSeconds(1), Duration.ofMillis(500), 3, true, 8),
        new Suspicion(4, 6),
        new Gossip(Duration.ofMillis(200), 3, Duration.ofSeconds(30), 4),
        new PushPull(Duration.ofSeconds(30), Duration.ofSeconds(10)),
        Admission.DEFAULT);
  }

  /**
   * Returns the preset for a cluster that spans datacenters, with longer intervals and timeouts.
   */
  public static SwimConfig wideArea() {
    return new SwimConfig(
        new Probe(Duration.ofSeconds(5), Duration.ofSeconds(3), 3, true, 8),
        new Suspicion(6, 6),
        new Gossip(Duration.ofMillis(500), 4, Duration.ofSeconds(60), 4),
        new PushPull(Duration.ofSeconds(60), Duration.ofSeconds(30)),
        Admission.DEFAULT);
  }

  /** Returns the preset for a single host, with shorter timeouts and fewer indirect probes. */
  public static SwimConfig local() {
    return new SwimConfig(
        new Probe(Duration.ofSeconds(1), Duration.ofMillis(200), 1, true, 8),
        new Suspicion(3, 6),
        new Gossip(Duration.ofMillis(100), 3, Duration.ofSeconds(15), 2),
        new PushPull(Duration.ofSeconds(15), Duration.ofSeconds(1)),
        Admission.DEFAULT);
  }

  /** Returns a copy with the given probe settings. */
  public SwimConfig withProbe(Probe value) {
    return new SwimConfig(value, suspicion, gossip, pushPull, admission);
  }

  /** Returns a copy with the given suspicion settings. */
  public SwimConfig withSuspicion(Suspicion value) {
    return new SwimConfig(probe, value, gossip, pushPull, admission);
  }

  /** Returns a copy with the given gossip settings. */
  public SwimConfig withGossip(Gossip value) {
    return new SwimConfig(probe, suspicion, value, pushPull, admission);
  }

  /** Returns a copy with the given push/pull settings. */
  public SwimConfig withPushPull(PushPull value) {
    return new SwimConfig(probe, suspicion, gossip, value, admission);
  }

  /** Returns a copy with the given admission settings. */
  public SwimConfig withAdmission(Admission value) {
    return new SwimConfig(probe, suspicion, gossip, pushPull, value);
  }

  private static void requireAtLeast(String what, int value, int least) {
    if (value < least) {
      throw new IllegalArgumentException(what + " (" + value + ") must be at least " + least);
    }
  }
}
