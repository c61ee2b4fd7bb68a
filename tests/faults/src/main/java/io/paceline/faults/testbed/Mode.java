package io.paceline.faults.testbed;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A non-default way to configure the members. Each run combines some of these modes. */
public enum Mode {
  /** Changes nothing. */
  DEFAULTS,
  /** Only Berlin runs, without links and without Consul. */
  ONE_DATACENTER,
  /** All hosts have only IPv6 addresses. */
  IPV6,
  /** The second agent of each datacenter is 100 ms away from all other hosts. */
  DELAY,
  /** The members run with libfaketime, so that their clocks can jump. */
  FAKE_CLOCKS,
  /** One seed and one WAN address of each member never respond. */
  DEAD_ADDRESSES,
  /** Berlin has no gossip key, but a cluster label and a list of allowed addresses. */
  UNENCRYPTED,
  /** The members of Berlin find each other by multicast DNS. */
  MDNS_SEED,
  /** Gateways dial only their join addresses, and members import everything at startup. */
  STATIC_LINKS,
  /** DNS refuses stale answers, omits instances with a warning, and has TTLs. */
  STRICT_DNS,
  /** The members of Paris are in the gossip pool of Consul's servers. */
  CONSUL_LAN,
  /** The members of Paris reach Consul over TLS. */
  CONSUL_TLS,
  /** The members of Paris read from Consul's leader. */
  CONSUL_CONSISTENT,
  /** The members of Paris do not register in Consul. */
  CONSUL_READ_ONLY,
  /** The members of Paris register in Consul, but answer from gossip alone. */
  SOURCE_GOSSIP,
  /** The members of Paris answer from Consul alone. */
  SOURCE_CONSUL;

  /** The sets of compatible modes. Every mode is in at least one set. */
  private static final List<Set<Mode>> SETS =
      List.of(
          Set.of(DEFAULTS),
          Set.of(CONSUL_LAN, CONSUL_TLS, UNENCRYPTED, STRICT_DNS),
          Set.of(IPV6, SOURCE_GOSSIP, STATIC_LINKS),
          Set.of(FAKE_CLOCKS, DEAD_ADDRESSES, CONSUL_CONSISTENT, CONSUL_READ_ONLY),
          Set.of(SOURCE_CONSUL, MDNS_SEED, DELAY),
          Set.of(ONE_DATACENTER));

  /** Returns the modes for a seed. Any six consecutive seeds cover all modes. */
  public static Set<Mode> of(long seed) {
    return SETS.get(Math.floorMod(seed, SETS.size()));
  }

  /** Returns the mode's command-line name. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
