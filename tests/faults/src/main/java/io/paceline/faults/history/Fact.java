package io.paceline.faults.history;

import java.util.List;

/**
 * A history entry, recording either an action on the system or an observation of it. Times are in
 * milliseconds since the start of the run, measured on a single monotonic clock.
 */
public sealed interface Fact {
  long atMillis();

  /** Describes this fact as one line of the timeline. */
  String describe();

  /** The nemesis injected a fault. */
  record Injected(long atMillis, String fault, String target) implements Fact {
    @Override
    public String describe() {
      return "nemesis: " + fault + " at " + target;
    }
  }

  /** A member answers from the Consul catalog. */
  record ReadsConsul(long atMillis, String host) implements Fact {
    @Override
    public String describe() {
      return host + " reads from Consul";
    }
  }

  /** The longest round-trip time in a simulated cluster. Real runs never record this fact. */
  record Delayed(long atMillis, long roundTripMillis) implements Fact {
    @Override
    public String describe() {
      return "round trips take up to " + roundTripMillis + " ms";
    }
  }

  /** The run entered a phase. */
  record Phase(long atMillis, Phase.Kind kind) implements Fact {
    public enum Kind {
      /** All views were complete, and no fault had been injected yet. */
      SETTLED,
      /** A round of faults has ended. */
      RESTING,
      /** The last fault has ended, and the applications no longer change. */
      HEALED
    }

    @Override
    public String describe() {
      return "the system is " + kind;
    }
  }

  /** A period during which a host was impaired. A host's outages may overlap. */
  record Outage(long atMillis, long untilMillis, String host, Outage.Kind kind) implements Fact {
    /** The pseudo-host for outages that affect every host, such as an overloaded test machine. */
    public static final String ALL_HOSTS = "all hosts";

    /**
     * The pseudo-host that represents the Consul servers. It is used both for their outages and for
     * the client that polls them.
     */
    public static final String CONSUL = "consul";

    public enum Kind {
      /** The process was definitely not running. */
      DOWN,
      /** The process had started, but was not responding yet. */
      STARTING,
      /** The agent was restarting with {@code --restart-grace}, and was not responding yet. */
      RESTARTING,
      /** The process was stopped by a signal, or the kernel reports that it got no CPU time. */
      PAUSED,
      /**
       * The process was short of CPU time, threads or file descriptors. Unlike a paused one, it may
       * have reported its health checks as failed.
       */
      STARVED,
      /** All of the host's packets were dropped, in one direction or in both. */
      PARTITIONED,
      /** Some of the host's packets were dropped. */
      LOSSY,
      /** The member's services exceeded its peers' memory limit. */
      OVERFULL,
      /**
       * The member's peers may have been unable to reach it for another reason, such as a restart.
       */
      UNREACHABLE
    }

    @Override
    public String describe() {
      return "%s: %s for %.1f s".formatted(host, kind, (untilMillis - atMillis) / 1000.0);
    }
  }

  /** A member answers from Consul, and from gossip while it cannot trust Consul's answer. */
  record FallsBackToGossip(long atMillis, String host) implements Fact {
    @Override
    public String describe() {
      return host + " falls back to gossip";
    }
  }

  /** The members' Consul token was deleted. */
  record TokenRevoked(long atMillis) implements Fact {
    @Override
    public String describe() {
      return "the members' token is deleted";
    }
  }

  /** All Consul servers lost their data. */
  record ConsulErased(long atMillis) implements Fact {
    @Override
    public String describe() {
      return "Consul has lost its data";
    }
  }

  /** A host was assigned an address, replacing any previous one. */
  record Addressed(long atMillis, String host, String address) implements Fact {
    @Override
    public String describe() {
      return host + " has the address " + address;
    }
  }

  /** The actual state of an instance changed. */
  record Changed(long atMillis, Instance instance, State state, Notice notice, String cause)
      implements Fact {
    public enum State {
      /** A request that changes the instance is in flight, or the request's outcome is unknown. */
      UNCERTAIN,
      /** The instance is registered and its checks are passing. */
      HEALTHY,
      /**
       * The instance is draining, so it may be offered only if its service has no other instance.
       */
      DRAINING,
      /**
       * The instance fails its check, was deregistered, or has lost the tag or port that clients
       * use.
       */
      DEAD
    }

    @Override
    public String describe() {
      return instance + " is " + state + ": " + cause;
    }
  }

  /** A client started watching these services, by polling or through a subscription. */
  record Watching(long atMillis, Observer observer, List<String> services) implements Fact {
    @Override
    public String describe() {
      return observer + " watches " + services;
    }
  }

  /**
   * A completed query for a service's healthy instances, with its start and end times. For a watch
   * or a blocking query, the reply is the client's view at that time.
   */
  record Answered(long atMillis, long untilMillis, Observer observer, String service, Reply reply)
      implements Fact {
    @Override
    public String describe() {
      return observer + ", " + service + ": " + reply;
    }
  }

  /** The resource usage of a member's process. The heap is measured after a full GC. */
  record Measured(long atMillis, String host, long heapKib, long threads, long descriptors)
      implements Fact {
    @Override
    public String describe() {
      return "%s uses %d KiB of heap, %d threads and %d descriptors"
          .formatted(host, heapKib, threads, descriptors);
    }
  }

  /**
   * What a member sent to other hosts during a period.
   *
   * @param packets the number of datagrams
   * @param connections the number of attempts to open a TCP connection
   * @param requests the number of writes to TCP connections, which includes responses
   */
  record Sent(
      long atMillis, long untilMillis, String host, long packets, long connections, long requests)
      implements Fact {
    /** The same counts, per second. */
    public record Rates(double packets, double connections, double requests) {
      /** Returns the mean rates of the given periods. */
      public static Rates of(List<Sent> periods) {
        double seconds =
            periods.stream().mapToLong(one -> one.untilMillis - one.atMillis).sum() / 1000.0;
        return new Rates(
            periods.stream().mapToLong(Sent::packets).sum() / seconds,
            periods.stream().mapToLong(Sent::connections).sum() / seconds,
            periods.stream().mapToLong(Sent::requests).sum() / seconds);
      }

      @Override
      public String toString() {
        return "%.1f packets, %.1f connections and %.1f requests per second"
            .formatted(packets, connections, requests);
      }
    }

    /** Returns what was sent since an earlier reading of the same running totals. */
    public Sent since(Sent earlier) {
      return new Sent(
          earlier.untilMillis,
          untilMillis,
          host,
          packets - earlier.packets,
          connections - earlier.connections,
          requests - earlier.requests);
    }

    @Override
    public String describe() {
      return host + " sends " + Rates.of(List.of(this));
    }
  }

  /** A failure that no injected fault explains: a process exited or failed to start. */
  record Failed(long atMillis, String host, String problem) implements Fact {
    @Override
    public String describe() {
      return host + ": " + problem;
    }
  }
}
