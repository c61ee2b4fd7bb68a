package io.paceline.consul.settings;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.DisplayText;
import io.paceline.consul.config.ReadConsistency;
import java.time.Duration;

/** Which services a catalog follows in Consul, and how fresh they have to be. Immutable. */
@AutoValue
public abstract class ConsulCatalogConfig {
  /** The default configuration: stale reads of the services that are looked up or watched. */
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
     * Sets the consistency mode of reads. The default, {@code STALE} (Consul: {@code allow_stale}),
     * works without a leader. The other modes fail without a leader, and the catalog then serves
     * the last known state.
     */
    public abstract Builder consistency(ReadConsistency value);

    /**
     * Sets the age at which a view is marked stale. A stale view is still served. Within this time,
     * the catalog also switches away from a server that is hung or partitioned from the leader. The
     * minimum is 1 s. Default: 30 s.
     */
    public abstract Builder maxStale(Duration value);

    /**
     * Sets whether to follow every service and node from the start. A server then sends the whole
     * catalog after every change. Default: false.
     */
    public abstract Builder followAll(boolean value);

    /**
     * Sets how long an unwatched service is followed after its last lookup. Only tests change the
     * default, 10 min.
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
