package io.paceline.consul.config;

import com.google.auto.value.AutoValue;

/** What a {@code CatalogMirror} registers in addition to the local member's services. Immutable. */
@AutoValue
public abstract class MirrorConfig {
  MirrorConfig() {}

  /** The defaults; see {@link #builder}. */
  public static MirrorConfig of(String datacenter) {
    return builder(datacenter).build();
  }

  /** A builder with the defaults. */
  public static Builder builder(String datacenter) {
    return new AutoValue_MirrorConfig.Builder()
        .datacenter(datacenter)
        .cluster("")
        .shared(SharedServices.NONE);
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /**
   * Consul's datacenter, as in the members' tag {@link
   * io.paceline.consul.status.ClusterMember#ACCESS_TAG}.
   */
  public abstract String datacenter();

  /** See {@link Builder#cluster}. */
  public abstract String cluster();

  /** See {@link Builder#shared}. */
  public abstract SharedServices shared();

  /** Collects the settings. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    abstract Builder datacenter(String value);

    /** The members' {@link RegistrationConfig#cluster()}. Default: empty. */
    public abstract Builder cluster(String value);

    /**
     * The services that are mirrored both ways: instances of members without access to Consul, and
     * instances that only Consul has. Default: none.
     */
    public abstract Builder shared(SharedServices value);

    abstract MirrorConfig autoBuild();

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException naming the setting that is invalid
     */
    public MirrorConfig build() {
      MirrorConfig config = autoBuild();
      if (config.datacenter().isEmpty()) {
        throw new IllegalArgumentException("a mirror needs the name of Consul's datacenter");
      }
      return config;
    }
  }
}
