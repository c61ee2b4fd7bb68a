package io.paceline.consul.config;

import com.google.auto.value.AutoValue;
import io.paceline.consul.mapping.NodeIdentity;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The node that represents this process in Consul's catalog. Immutable. */
@AutoValue
public abstract class RegistrationConfig {
  private static final int NODE_META_MAX = 56;

  RegistrationConfig() {}

  /** The defaults; see {@link #builder}. */
  public static RegistrationConfig of(String member, String address) {
    return builder(member, address).build();
  }

  /** A builder for this {@link #member()} at this {@link #address()}. */
  public static Builder builder(String member, String address) {
    return new AutoValue_RegistrationConfig.Builder()
        .member(member)
        .address(address)
        .prefix(NodeIdentity.DEFAULT_PREFIX)
        .cluster("")
        .nodeMeta(Map.of())
        .sessionTtl(Duration.ofSeconds(25))
        .expectedProcesses(100)
        .skipLeaveOnInterrupt(false);
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /**
   * The name of this process: unique in the datacenter, and the same after a restart. With gossip,
   * the member's name.
   */
  public abstract String member();

  /** The IP address or host name of the node. */
  public abstract String address();

  /** See {@link Builder#prefix}. */
  public abstract String prefix();

  /** See {@link Builder#cluster}. */
  public abstract String cluster();

  /** See {@link Builder#nodeMeta}. */
  public abstract Map<String, String> nodeMeta();

  /** See {@link Builder#sessionTtl}. */
  public abstract Duration sessionTtl();

  /** See {@link Builder#expectedProcesses}. */
  public abstract int expectedProcesses();

  /** See {@link Builder#skipLeaveOnInterrupt}. */
  public abstract boolean skipLeaveOnInterrupt();

  /** See {@link Builder#lanPoolNode}. */
  public abstract Optional<String> lanPoolNode();

  /** The name of the node in Consul's catalog. */
  public String node() {
    return lanPoolNode().isPresent() ? member() : NodeIdentity.of(prefix(), member()).name();
  }

  /** The ID of the node in Consul's catalog. */
  public String nodeId() {
    return lanPoolNode().orElseGet(() -> NodeIdentity.of(prefix(), member()).id());
  }

  /** The ID of the node check that turns critical when this process fails. */
  public String livenessCheck() {
    return lanPoolNode().isPresent() ? NodeIdentity.SERF_HEALTH : NodeIdentity.livenessId(member());
  }

  /** The name of the session that keeps the node alive outside the LAN pool. */
  public String sessionName() {
    return NodeIdentity.sessionName(member());
  }

  /** Collects the settings. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    abstract Builder member(String value);

    /** The first address of the node; see {@code AgentlessRegistration.moveTo}. */
    public abstract Builder address(String value);

    /**
     * The prefix of the node's name, the same for all members of a cluster. Default: {@code
     * paceline}.
     */
    public abstract Builder prefix(String value);

    /** The cluster whose processes may mark this node critical if it fails. Default: empty. */
    public abstract Builder cluster(String value);

    /** Node meta, at most 56 pairs. {@link #build} copies the map. */
    public abstract Builder nodeMeta(Map<String, String> value);

    /**
     * The TTL of the session that shows that this process runs. Consul ends the session twice this
     * time after its last renewal, and the process then counts as failed. Servers require 10 s or
     * more by default. Default: 25 s.
     */
    public abstract Builder sessionTtl(Duration value);

    /**
     * How many processes may register at the same time. Writes are spread over 10 ms for each.
     * Default: 100.
     */
    public abstract Builder expectedProcesses(int value);

    /**
     * Whether {@code AgentlessRegistration.onInterrupt} keeps the node in the catalog, for a quick
     * restart. Default: no.
     */
    public abstract Builder skipLeaveOnInterrupt(boolean value);

    /**
     * For a member of Consul's LAN pool: the ID of its node, from its tag {@code id}. The servers
     * keep that node and its {@code serfHealth}; prefix, cluster, node meta and session TTL are
     * ignored.
     */
    public abstract Builder lanPoolNode(String value);

    abstract Map<String, String> nodeMeta();

    abstract RegistrationConfig autoBuild();

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException naming the setting that is invalid
     */
    public RegistrationConfig build() {
      RegistrationConfig config =
          nodeMeta(Collections.unmodifiableMap(new LinkedHashMap<>(nodeMeta()))).autoBuild();
      String address = config.address();
      if (config.member().isEmpty() || address.isEmpty()) {
        throw new IllegalArgumentException("a registration needs a member name and an address");
      }
      if (address.equals("0.0.0.0") || address.equals("::")) {
        throw new IllegalArgumentException("address (" + address + ") must not be a wildcard");
      }
      NodeIdentity.requireValidPrefix(config.prefix());
      if (config.nodeMeta().size() > NODE_META_MAX) {
        throw new IllegalArgumentException(
            "node meta has " + config.nodeMeta().size() + " pairs, at most " + NODE_META_MAX);
      }
      Duration ttl = config.sessionTtl();
      if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofHours(24)) > 0) {
        throw new IllegalArgumentException("sessionTtl (" + ttl + ") must be 1 s to 24 h");
      }
      if (config.expectedProcesses() < 1) {
        throw new IllegalArgumentException(
            "expectedProcesses (" + config.expectedProcesses() + ") must be >= 1");
      }
      return config;
    }
  }
}
