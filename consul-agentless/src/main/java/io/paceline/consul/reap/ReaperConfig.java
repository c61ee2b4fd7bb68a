package io.paceline.consul.reap;

import com.google.auto.value.AutoValue;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.mapping.NodeIdentity;
import java.time.Duration;

/** Which nodes a {@code DeadPeerReaper} may change, and when it removes them. Immutable. */
@AutoValue
public abstract class ReaperConfig {
  ReaperConfig() {}

  /** The defaults; see {@link #builder}. */
  public static ReaperConfig of(String datacenter) {
    return builder(datacenter).build();
  }

  /** A builder with the defaults. */
  public static Builder builder(String datacenter) {
    return new AutoValue_ReaperConfig.Builder()
        .datacenter(datacenter)
        .prefix(NodeIdentity.DEFAULT_PREFIX)
        .cluster("")
        .reapAfter(Duration.ofMinutes(10));
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /**
   * Consul's datacenter, as in the members' tag {@link
   * io.paceline.consul.cluster.ClusterMember#ACCESS_TAG}.
   */
  public abstract String datacenter();

  /** See {@link Builder#peersOf}. */
  public abstract String prefix();

  /** See {@link Builder#peersOf}. */
  public abstract String cluster();

  /** See {@link Builder#reapAfter}. */
  public abstract Duration reapAfter();

  /** Collects the settings. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    abstract Builder datacenter(String value);

    abstract Builder prefix(String value);

    abstract Builder cluster(String value);

    /**
     * The registration of any member, usually the local one. The reaper changes only nodes with the
     * same prefix and cluster. Default: those of {@link RegistrationConfig#of}.
     */
    public Builder peersOf(RegistrationConfig member) {
      return prefix(member.prefix()).cluster(member.cluster());
    }

    /**
     * How long a dead member's node stays in the catalog as critical, at least 1 min. Default: 10
     * min.
     */
    public abstract Builder reapAfter(Duration value);

    abstract ReaperConfig autoBuild();

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException naming the setting that is invalid
     */
    public ReaperConfig build() {
      ReaperConfig config = autoBuild();
      if (config.datacenter().isEmpty()) {
        throw new IllegalArgumentException("a reaper needs the name of Consul's datacenter");
      }
      if (config.reapAfter().compareTo(Duration.ofMinutes(1)) < 0) {
        throw new IllegalArgumentException(
            "reapAfter (" + config.reapAfter() + ") must be >= 1 min");
      }
      return config;
    }
  }
}
