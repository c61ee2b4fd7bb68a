package io.paceline.faults.testbed;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A non-default way to configure the members. Each run combines some of these modes. */
public enum Mode {
  /** The default configuration. */
  DEFAULTS,
  /** Only Berlin runs, so there is no Consul. */
  ONE_DATACENTER,
  /** All hosts have only IPv6 addresses. */
  IPV6,
  /** The second agent in each datacenter has a 100 ms round-trip time to all other hosts. */
  DELAY,
  /** The members run with libfaketime, so that their clocks can jump. */
  FAKE_CLOCKS,
  /** Each member is configured with one unreachable seed. */
  DEAD_ADDRESSES,
  /** Berlin's embedded member has no data directory, and a new default name at every start. */
  CONTAINER,
  /** Berlin uses a cluster label and an address allowlist instead of a gossip key. */
  UNENCRYPTED,
  /** Berlin members discover each other through multicast DNS. */
  MDNS_SEED,
  /**
   * The DNS server never serves stale answers, omits instances in the warning state, and sets
   * nonzero TTLs.
   */
  STRICT_DNS,
  /** Paris members connect to Consul over TLS. */
  CONSUL_TLS,
  /** Paris members use consistent reads, which are served by the Consul leader. */
  CONSUL_CONSISTENT,
  /** Paris members read from Consul but don't register with it. */
  CONSUL_READ_ONLY,
  /** Paris members use the catalog source that is the default for a member without a token. */
  CONSUL_THEN_GOSSIP,
  /** Paris members register with Consul but answer queries using only gossip data. */
  SOURCE_GOSSIP;

  /** The sets of compatible modes. Every mode is in at least one set. */
  private static final List<Set<Mode>> SETS =
      List.of(
          Set.of(DEFAULTS),
          Set.of(CONSUL_TLS, UNENCRYPTED, STRICT_DNS),
          Set.of(IPV6, SOURCE_GOSSIP, CONTAINER),
          Set.of(FAKE_CLOCKS, DEAD_ADDRESSES, CONSUL_CONSISTENT, CONSUL_READ_ONLY),
          Set.of(MDNS_SEED, DELAY, CONSUL_THEN_GOSSIP),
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
