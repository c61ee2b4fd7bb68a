package io.paceline;

import com.google.auto.value.AutoValue;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.SharedServices;
import java.util.function.UnaryOperator;

/** How a {@link Paceline} uses Consul's servers. Immutable. */
@AutoValue
public abstract class AgentlessConfig {
  /** Where the instances of {@link Paceline#catalog} come from. */
  public enum Source {
    /** Only from gossip. */
    GOSSIP,
    /** Only from Consul. */
    CONSUL,
    /** A service that Consul knows comes from Consul, unless it is shared; others from gossip. */
    BOTH
  }

  AgentlessConfig() {}

  /** A builder for these servers, with the defaults. */
  public static Builder builder(ConsulConfig servers) {
    return new AutoValue_AgentlessConfig.Builder()
        .servers(servers)
        .reads(ConsulCatalogConfig.builder().build())
        .source(Source.BOTH)
        .shared(SharedServices.NONE)
        .register(true);
  }

  /** A builder with these values. */
  public abstract Builder toBuilder();

  /** See {@link Builder#servers}. */
  public abstract ConsulConfig servers();

  /** See {@link Builder#reads}. */
  public abstract ConsulCatalogConfig reads();

  /** See {@link Builder#source}. */
  public abstract Source source();

  /** See {@link Builder#shared}. */
  public abstract SharedServices shared();

  /** See {@link Builder#register}. */
  public abstract boolean register();

  /** Whether {@link Paceline#catalog} has Consul's services. A gateway then exports them. */
  public final boolean showsConsul() {
    return source() != Source.GOSSIP;
  }

  /** Builds an {@link AgentlessConfig}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** The servers' addresses, and the token and TLS settings for them. */
    public abstract Builder servers(ConsulConfig value);

    abstract ConsulConfig servers();

    /**
     * Changes the TLS settings, timeouts or token of the servers that are set.
     *
     * @throws IllegalArgumentException naming the setting that is invalid
     */
    public final Builder connection(UnaryOperator<ConsulConfig.Builder> change) {
      return servers(change.apply(servers().toBuilder()).build());
    }

    /** Which of Consul's services are followed, and how. Default: stale reads of those in use. */
    public abstract Builder reads(ConsulCatalogConfig value);

    /** Where the catalog's instances come from. Default: {@link Source#BOTH}. */
    public abstract Builder source(Source value);

    /** The services that have instances in both catalogs. Default: none. */
    public abstract Builder shared(SharedServices value);

    /**
     * Whether to register the local services in Consul, and to mark dead peers critical there. It
     * needs a token with write access. Default: true.
     */
    public abstract Builder register(boolean value);

    /** Returns the configuration. */
    public abstract AgentlessConfig build();
  }
}
