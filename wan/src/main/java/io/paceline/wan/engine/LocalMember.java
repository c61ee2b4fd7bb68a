package io.paceline.wan.engine;

import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import java.util.Set;

/**
 * A live, read-only view of the local member, shared by the engine's components. Each value has a
 * single writer.
 */
interface LocalMember {
  /** A member's role in its pool. */
  enum Role {
    /**
     * The member cannot serve as a gateway: it is not a candidate, or is still fetching the
     * catalog.
     */
    MEMBER,
    /** The member is eligible to serve as a gateway. */
    CANDIDATE,
    /** The member is an elected gateway or an active {@link Standby}. */
    GATEWAY
  }

  WanConfig config();

  LanPool pool();

  Role role();

  /** Returns the pool description that this member advertises to other datacenters. */
  PoolInfo poolInfo();

  FailoverPolicy policy();

  /** Returns the open links to local and remote gateways. */
  Set<Link> gatewayLinks();

  /**
   * Returns whether the member started so recently that its links may still be coming up (rule X4).
   */
  boolean isStarting();

  default boolean isGateway() {
    return role() == Role.GATEWAY;
  }

  default String datacenter() {
    return pool().datacenter();
  }
}
