package io.paceline.consul;

import static java.util.Objects.requireNonNull;

import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.List;

/** Which services a {@link ConsulCatalog} follows, and how fresh they have to be. Immutable. */
public final class ConsulCatalogConfig {
  /** Stale reads of the services that are looked up or watched. */
  public static final ConsulCatalogConfig DEFAULT = builder().build();

  private final ReadConsistency consistency;
  private final Duration maxStale;
  private final List<String> services;
  private final boolean followAll;
  private final Duration idle;

  private ConsulCatalogConfig(Builder builder) {
    consistency = builder.consistency;
    maxStale = builder.maxStale;
    services = builder.services;
    followAll = builder.followAll;
    idle = builder.idle;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.consistency = consistency;
    builder.maxStale = maxStale;
    builder.services = services;
    builder.followAll = followAll;
    builder.idle = idle;
    return builder;
  }

  /** See {@link Builder#consistency}. */
  public ReadConsistency consistency() {
    return consistency;
  }

  /** See {@link Builder#maxStale}. */
  public Duration maxStale() {
    return maxStale;
  }

  /** See {@link Builder#services}. */
  public List<String> services() {
    return services;
  }

  /** See {@link Builder#followAll}. */
  public boolean followAll() {
    return followAll;
  }

  /** See {@link Builder#idle}. */
  public Duration idle() {
    return idle;
  }

  /**
   * Collects the settings. A setter throws {@link IllegalArgumentException} if its value is
   * invalid. Not thread-safe.
   */
  public static final class Builder {
    private ReadConsistency consistency = ReadConsistency.STALE;
    private Duration maxStale = Duration.ofSeconds(30);
    private List<String> services = List.of();
    private boolean followAll = false;
    private Duration idle = Duration.ofMinutes(10);

    private Builder() {}

    /**
     * The consistency of reads. The default, {@code STALE} (Consul: {@code allow_stale}), works
     * without a leader. The other modes fail then, and the last known state is served.
     */
    public Builder consistency(ReadConsistency value) {
      consistency = requireNonNull(value, "consistency");
      return this;
    }

    /**
     * The age at which a view counts as stale. It is still served; see {@link Freshness}. Default:
     * 30 s.
     */
    public Builder maxStale(Duration value) {
      if (value.isNegative()) {
        throw new IllegalArgumentException("maxStale (" + value + ") must be >= 0");
      }
      maxStale = value;
      return this;
    }

    /** The services that are followed from the start until the catalog is closed. Default: none. */
    public Builder services(String... value) {
      services = List.of(value);
      return this;
    }

    /** Whether to follow every service of the datacenter, as a DNS server has to. Default: no. */
    public Builder followAll(boolean value) {
      followAll = value;
      return this;
    }

    /** How long a service without a watch is followed after its last lookup. Default: 10 min. */
    public Builder idle(Duration value) {
      Arguments.positive("idle", value);
      idle = value;
      return this;
    }

    /** The configuration. */
    public ConsulCatalogConfig build() {
      return new ConsulCatalogConfig(this);
    }
  }
}
