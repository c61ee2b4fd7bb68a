package io.paceline.consul.cluster;

import io.paceline.validation.Names;
import java.util.Map;

/** A member of the gossip cluster at one moment, as far as Consul is concerned with it. */
public interface ClusterMember {
  /** The tag that names the Consul datacenter a member can write to. */
  String ACCESS_TAG = "pl_c";

  /** Unique in the cluster. */
  String name();

  /** Its Serf tags. */
  Map<String, String> tags();

  /** Its state. */
  Status status();

  /** Whether its {@link #ACCESS_TAG} says that it can write to this datacenter of Consul. */
  default boolean hasAccessTo(String datacenter) {
    String announced = tags().get(ACCESS_TAG);
    return announced != null && Names.equal(announced, datacenter);
  }

  /** The state of a member. */
  enum Status {
    /** Alive, suspect or about to leave. */
    ALIVE,
    /** Declared dead, or suspect with evidence of a crash. */
    FAILED,
    /** Left gracefully. */
    LEFT,
    /** Removed from the member list; only a listener sees this. */
    REAPED
  }
}
