package io.paceline.consul;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.ServiceRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The gossip cluster beside Consul, as far as merging, mirroring and reaping need it. {@code
 * GossipCluster.of(node)} provides it. Thread-safe; no method blocks.
 */
public interface Cluster {
  /** The name of the local member. */
  String localName();

  /** All known members, the local one included. */
  List<Member> members();

  /** The member of this name, if it is known. */
  Optional<Member> member(String name);

  /**
   * The listener gets each alive member, then each member that changes, in order and on the
   * executor.
   */
  Subscription listen(Consumer<Member> listener, Executor executor);

  /** The services of all members. */
  ServiceCatalog catalog();

  /** The services of the local member. */
  ServiceRegistry registry();

  /** A member at one moment. */
  interface Member {
    /** Unique in the cluster. */
    String name();

    /** Its Serf tags. */
    Map<String, String> tags();

    /** Its state. */
    Status status();
  }

  /** The state of a member. */
  enum Status {
    /** Alive, suspect or about to leave. */
    ALIVE,
    /** Declared dead. */
    FAILED,
    /** Left gracefully. */
    LEFT,
    /** Removed from the member list; only a listener sees this. */
    REAPED
  }
}
