package io.paceline.consul.settings;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.DisplayText;
import io.paceline.consul.config.ReadConsistency;
import java.time.Duration;

/** Configures which Consul services a catalog tracks and how fresh the data must be. Immutable. */
@AutoValue
public abstract class ConsulCatalogConfig {
  /**
   * The default configuration, which uses stale reads and tracks only services that are looked up
   * or watched.
   */
  public static final ConsulCatalogConfig DEFAULT = builder().build();

  ConsulCatalogConfig() {}

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new AutoValue_ConsulCatalogConfig.Builder()
        .consistency(ReadConsistency.STALE)
        .maxStale(Duration.ofSeconds(30))
        .followAll(false)
        .idle(Duration.ofMinutes(10));
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /** See {@link Builder#consistency}. */
  public abstract ReadConsistency consistency();

  /** See {@link Builder#maxStale}. */
  public abstract Duration maxStale();

  /** See {@link Builder#followAll}. */
  public abstract boolean followAll();

  /** See {@link Builder#idle}. */
  public abstract Duration idle();

  /** A builder for {@link ConsulCatalogConfig}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets the read consistency mode. The default, {@code STALE} (Consul: {@code allow_stale}),
     * works without a leader. In the other modes, reads fail while there is no leader, and the
     * catalog serves the last known state.
     */
    public abstract Builder consistency(ReadConsistency value);

    /**
     * Sets the age at which a view is marked stale. Stale views are still served. This also bounds
     * how long the catalog takes to fail over from a server that is hung or partitioned from the
     * leader. The minimum is 1 s. Default: 30 s.
     */
    public abstract Builder maxStale(Duration value);

    /**
     * Sets whether to track all services and nodes from startup. If enabled, the server resends the
     * entire catalog on every change. Default: false.
     */
    public abstract Builder followAll(boolean value);

    /**
     * Sets how long to keep tracking an unwatched service after its last lookup. Only tests change
     * this. Default: 10 min.
     */
    public abstract Builder idle(Duration value);

    abstract ConsulCatalogConfig autoBuild();

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public ConsulCatalogConfig build() {
      ConsulCatalogConfig config = autoBuild();
      if (config.maxStale().compareTo(Duration.ofSeconds(1)) < 0) {
        throw new IllegalArgumentException(
            "maxStale (" + DisplayText.of(config.maxStale()) + ") must be >= 1 s");
      }
      return config;
    }
  }
}
