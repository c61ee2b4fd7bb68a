package io.paceline.consul.internal.cluster;

import io.paceline.common.internal.validation.Names;
import java.util.Map;

/** A snapshot of a gossip member, with the properties that the Consul integration needs. */
public interface ClusterMember {
  /** The tag a member uses to advertise which Consul datacenter it can write to. */
  String ACCESS_TAG = "pl_c";

  /** Returns the member's name, which is unique in the cluster. */
  String name();

  /** Returns the member's Serf tags. */
  Map<String, String> tags();

  /** Returns the member's status. */
  Status status();

  /** Returns whether the member's {@link #ACCESS_TAG} names the given Consul datacenter. */
  default boolean hasAccessTo(String datacenter) {
    String announced = tags().get(ACCESS_TAG);
    return announced != null && Names.equal(announced, datacenter);
  }

  /** The status of a member. */
  enum Status {
    /** Alive, suspect or about to leave. */
    ALIVE,
    /** Declared dead, or suspect with evidence of a crash. */
    FAILED,
    /** Left gracefully. */
    LEFT,
    /** Removed from the member list. Only listeners see this status. */
    REAPED
  }
}
