package io.paceline.faults;

import io.paceline.faults.testbed.MemberHost.Role;
import java.util.List;
import java.util.stream.Stream;

/**
 * A testbed resource that a fault needs exclusively. Faults can overlap unless they claim the same
 * resource. For example, a member can be killed while it is partitioned, but not while it is
 * paused.
 */
enum FaultClaim {
  PROCESS,
  NETWORK,
  DISK,
  CLOCK,
  APPLICATIONS,
  /** Every member's process and network in the datacenter. */
  WHOLE_POOL,
  GOSSIP_KEYS,
  CONSUL_SERVERS,
  PRINTER;

  /** Returns the resources that this claim covers when a fault targets the given members. */
  Stream<String> parts(String datacenter, List<Role> roles) {
    return switch (this) {
      case PROCESS, NETWORK, DISK, CLOCK, APPLICATIONS ->
          roles.stream().map(role -> this + " of " + role + " in " + datacenter);
      case WHOLE_POOL ->
          Stream.of(PROCESS, NETWORK).flatMap(one -> one.parts(datacenter, List.of(Role.values())));
      case GOSSIP_KEYS, CONSUL_SERVERS, PRINTER -> Stream.of(name());
    };
  }
}
