package io.paceline.wan.engine;

import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import java.util.Set;

/**
 * The local member as the parts of its engine see it. The view is live and read-only: each of these
 * values has one owner that changes it.
 */
interface LocalMember {
  /** What a member does for its pool. */
  enum Role {
    /** It cannot serve as a gateway: it is not a candidate, or is still fetching the catalog. */
    MEMBER,
    /** It could serve as a gateway. */
    CANDIDATE,
    /** It is elected, or needed as a {@link Standby}. */
    GATEWAY
  }

  WanConfig config();

  LanPool pool();

  Role role();

  /** Returns what the member tells other datacenters about its pool. */
  PoolInfo poolInfo();

  FailoverPolicy policy();

  /** Returns the open links to gateways, of this and of other datacenters. */
  Set<Link> gatewayLinks();

  /** Returns whether the member has just started, and its links may still come up (rule X4). */
  boolean isStarting();

  default boolean isGateway() {
    return role() == Role.GATEWAY;
  }

  default String datacenter() {
    return pool().datacenter();
  }
}
