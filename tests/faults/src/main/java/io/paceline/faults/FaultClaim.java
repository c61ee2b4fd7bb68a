package io.paceline.faults;

import io.paceline.faults.testbed.MemberHost.Role;
import java.util.List;
import java.util.stream.Stream;

/**
 * A part of the testbed that a fault needs for itself. Faults overlap freely unless they claim the
 * same part: a member can be killed while it is cut off, but not while it is paused.
 */
enum FaultClaim {
  PROCESS,
  NETWORK,
  DISK,
  CLOCK,
  APPLICATIONS,
  /** The processes and the networks of all members of the datacenter. */
  WHOLE_POOL,
  GOSSIP_KEYS,
  CERTIFICATES,
  LINK,
  CONSUL_SERVERS,
  PRINTER;

  /** Returns the names of the parts that this claim covers if a fault strikes these members. */
  Stream<String> parts(String datacenter, List<Role> roles) {
    return switch (this) {
      case PROCESS, NETWORK, DISK, CLOCK, APPLICATIONS ->
          roles.stream().map(role -> this + " of " + role + " in " + datacenter);
      case WHOLE_POOL ->
          Stream.of(PROCESS, NETWORK).flatMap(one -> one.parts(datacenter, List.of(Role.values())));
      case GOSSIP_KEYS, CERTIFICATES, LINK, CONSUL_SERVERS, PRINTER -> Stream.of(name());
    };
  }
}
