package io.paceline.gossip.serf;

import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.DisplayText;
import io.paceline.gossip.swim.SwimConfig;
import java.time.Duration;

/**
 * Settings of the Serf layer, grouped by concern. The defaults are those of Serf's agent.
 *
 * @param leaving timing of a graceful leave
 * @param memory reaping of failed and left members, and reconnects
 * @param events limits and coalescing of user events
 * @param queries limits and timeouts of queries
 */
public record SerfConfig(Leaving leaving, Memory memory, Events events, Queries queries) {

  /**
   * A graceful leave.
   *
   * @param broadcastTimeout how long each of the two leave broadcasts may take to spread. The two
   *     timeouts and the delay must together fit into the time that a closing node allows, or peers
   *     see a crash
   * @param propagateDelay how long the node keeps acking probes afterwards, while the leave
   *     propagates
   */
  public record Leaving(Duration broadcastTimeout, Duration propagateDelay) {
    public Leaving {
      Arguments.positive("broadcast timeout", broadcastTimeout);
      Arguments.positive("leave propagate delay", propagateDelay);
    }
  }

  /**
   * Retention of failed and left members.
   *
   * @param reapInterval how often expired members are reaped
   * @param reconnectInterval how often a reconnect to a failed member may be attempted
   * @param reconnectTimeout how long a failed member is kept
   * @param tombstoneTimeout how long a left member is kept
   * @param intentTimeout how long intents about unknown members are kept
   * @param membersMax the limit on members in any status; beyond it, the member that failed or left
   *     first is evicted
   */
  public record Memory(
      Duration reapInterval,
      Duration reconnectInterval,
      Duration reconnectTimeout,
      Duration tombstoneTimeout,
      Duration intentTimeout,
      int membersMax) {
    public Memory {
      Arguments.positive("reap interval", reapInterval);
      Arguments.positive("reconnect interval", reconnectInterval);
      Arguments.positive("reconnect timeout", reconnectTimeout);
      Arguments.positive("tombstone timeout", tombstoneTimeout);
      Arguments.positive("intent timeout", intentTimeout);
      requireWithin("members maximum", membersMax, 1, Integer.MAX_VALUE);
    }
  }

  /**
   * User events.
   *
   * @param bytesMax the maximum encoded size of an event fired by this node
   * @param coalescePeriod the longest time that events with one name are collected before the
   *     latest is delivered; zero delivers every event
   * @param quiescentPeriod coalesced events are delivered early if none arrives for this long
   */
  public record Events(int bytesMax, Duration coalescePeriod, Duration quiescentPeriod) {
    /** Larger events are rejected, both local and received. */
    public static final int BYTES_LIMIT = 9 * 1024;

    public Events {
      requireWithin("user event size", bytesMax, 1, BYTES_LIMIT);
      if (coalescePeriod.isNegative() || quiescentPeriod.compareTo(coalescePeriod) > 0) {
        throw new IllegalArgumentException(
            "quiescent period ("
                + DisplayText.of(quiescentPeriod)
                + ") must be <= coalesce period ("
                + DisplayText.of(coalescePeriod)
                + ")");
      }
    }
  }

  /**
   * Queries.
   *
   * @param bytesMax the maximum encoded size of a query sent by this node
   * @param responseBytesMax the maximum encoded size of a response
   * @param timeoutUnit the default timeout is this × ceil(log10(n + 1)); 16 gossip intervals, so
   *     that a query can reach all members
   */
  public record Queries(int bytesMax, int responseBytesMax, Duration timeoutUnit) {
    private static final int GOSSIP_INTERVALS = 16;

    public Queries {
      requireWithin("query size", bytesMax, 1, 1 << 16);
      requireWithin("query response size", responseBytesMax, 1, 1 << 16);
      Arguments.positive("query timeout unit", timeoutUnit);
    }
  }

  /** Returns the defaults for the given SWIM timing. */
  public static SerfConfig of(SwimConfig swim) {
    return new SerfConfig(
        new Leaving(Duration.ofMillis(1500), Duration.ofSeconds(1)),
        new Memory(
            Duration.ofSeconds(15),
            Duration.ofSeconds(30),
            Duration.ofHours(24),
            Duration.ofHours(24),
            Duration.ofMinutes(5),
            swim.admission().membersMax()),
        new Events(512, Duration.ofSeconds(3), Duration.ofSeconds(1)),
        new Queries(1024, 1024, swim.gossip().interval().multipliedBy(Queries.GOSSIP_INTERVALS)));
  }

  /** Returns the settings that Consul's agents use in a LAN pool. */
  public static SerfConfig consul(SwimConfig swim) {
    SerfConfig serf = of(swim);
    Memory memory = serf.memory();
    return new SerfConfig(
        new Leaving(serf.leaving().broadcastTimeout(), Duration.ofSeconds(3)),
        new Memory(
            memory.reapInterval(),
            memory.reconnectInterval(),
            Duration.ofDays(3),
            memory.tombstoneTimeout(),
            memory.intentTimeout(),
            memory.membersMax()),
        serf.events(),
        serf.queries());
  }

  /** Returns a copy that keeps both failed and left members for this long. */
  public SerfConfig withRetention(Duration time) {
    return withMemory(
        new Memory(
            memory.reapInterval(),
            memory.reconnectInterval(),
            time,
            time,
            memory.intentTimeout(),
            memory.membersMax()));
  }

  /** Returns a copy that dials failed members this often. */
  public SerfConfig withReconnectInterval(Duration interval) {
    return withMemory(
        new Memory(
            memory.reapInterval(),
            interval,
            memory.reconnectTimeout(),
            memory.tombstoneTimeout(),
            memory.intentTimeout(),
            memory.membersMax()));
  }

  /** Returns a copy with the given retention settings. */
  public SerfConfig withMemory(Memory value) {
    return new SerfConfig(leaving, value, events, queries);
  }

  private static void requireWithin(String what, int value, int least, int most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          what + " (" + value + ") must be from " + least + " to " + most);
    }
  }
}
