package io.paceline.consul;

/** What a {@link CatalogMirror} registers in addition to the local member's services. Immutable. */
public final class MirrorConfig {

  private final String datacenter;
  private final String cluster;
  private final SharedServices shared;

  private MirrorConfig(Builder builder) {
    datacenter = builder.datacenter;
    cluster = builder.cluster;
    shared = builder.shared;
    if (datacenter.isEmpty()) {
      throw new IllegalArgumentException("a mirror needs the name of Consul's datacenter");
    }
  }

  /** The defaults; see {@link #builder}. */
  public static MirrorConfig of(String datacenter) {
    return builder(datacenter).build();
  }

  /** A builder with the defaults. */
  public static Builder builder(String datacenter) {
    return new Builder(datacenter);
  }

  /** Consul's datacenter, as in the members' tag {@value DeadPeerReaper#ACCESS_TAG}. */
  public String datacenter() {
    return datacenter;
  }

  /** See {@link Builder#cluster}. */
  public String cluster() {
    return cluster;
  }

  /** See {@link Builder#shared}. */
  public SharedServices shared() {
    return shared;
  }

  /** Collects the settings. Not thread-safe. */
  public static final class Builder {
    private final String datacenter;
    private String cluster = "";
    private SharedServices shared = SharedServices.NONE;

    private Builder(String datacenter) {
      this.datacenter = datacenter;
    }

    /** The members' {@link RegistrationConfig#cluster()}. Default: empty. */
    public Builder cluster(String value) {
      cluster = value;
      return this;
    }

    /**
     * The services that are mirrored both ways: instances of members without access to Consul, and
     * instances that only Consul has. Default: none.
     */
    public Builder shared(SharedServices value) {
      shared = value;
      return this;
    }

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException naming the rule and the value, if a setting is invalid
     */
    public MirrorConfig build() {
      return new MirrorConfig(this);
    }
  }
}
