package io.paceline.consul.config;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.List;

/** Which services a catalog follows in Consul, and how fresh they have to be. Immutable. */
@AutoValue
public abstract class ConsulCatalogConfig {
  /** Stale reads of the services that are looked up or watched. */
  public static final ConsulCatalogConfig DEFAULT = builder().build();

  ConsulCatalogConfig() {}

  /** A builder with the defaults. */
  public static Builder builder() {
    return new AutoValue_ConsulCatalogConfig.Builder()
        .consistency(ReadConsistency.STALE)
        .maxStale(Duration.ofSeconds(30))
        .services()
        .followAll(false)
        .idle(Duration.ofMinutes(10));
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** See {@link Builder#consistency}. */
  public abstract ReadConsistency consistency();

  /** See {@link Builder#maxStale}. */
  public abstract Duration maxStale();

  /** See {@link Builder#services}. */
  public abstract List<String> services();

  /** See {@link Builder#followAll}. */
  public abstract boolean followAll();

  /** See {@link Builder#idle}. */
  public abstract Duration idle();

  /** Collects the settings. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * The consistency of reads. The default, {@code STALE} (Consul: {@code allow_stale}), works
     * without a leader. The other modes fail then, and the last known state is served.
     */
    public abstract Builder consistency(ReadConsistency value);

    /**
     * The age at which a view counts as stale, at least 1 s; it is still served. A server that is
     * frozen or cut off from the leader is left within this time. Default: 30 s.
     */
    public abstract Builder maxStale(Duration value);

    /** The services that are followed from the start until the catalog is closed. Default: none. */
    public Builder services(String... value) {
      return services(List.of(value));
    }

    abstract Builder services(List<String> value);

    /**
     * Whether to follow every service and node from the start. A server then sends the whole
     * catalog after every change. Default: no.
     */
    public abstract Builder followAll(boolean value);

    /** How long a service without a watch is followed after its last lookup. Default: 10 min. */
    public abstract Builder idle(Duration value);

    abstract ConsulCatalogConfig autoBuild();

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException naming the setting that is invalid
     */
    public ConsulCatalogConfig build() {
      ConsulCatalogConfig config = autoBuild();
      if (config.maxStale().compareTo(Duration.ofSeconds(1)) < 0) {
        throw new IllegalArgumentException("maxStale (" + config.maxStale() + ") must be >= 1 s");
      }
      Arguments.positive("idle", config.idle());
      return config;
    }
  }
}
