package io.paceline.consul;

import java.time.Duration;

/** Which nodes a {@link DeadPeerReaper} may change, and when it removes them. Immutable. */
public final class ReaperConfig {

  private final String datacenter;
  private final String prefix;
  private final String cluster;
  private final Duration reapAfter;

  private ReaperConfig(Builder builder) {
    datacenter = builder.datacenter;
    prefix = builder.prefix;
    cluster = builder.cluster;
    reapAfter = builder.reapAfter;
    if (datacenter.isEmpty()) {
      throw new IllegalArgumentException("a reaper needs the name of Consul's datacenter");
    }
    if (reapAfter.compareTo(Duration.ofMinutes(1)) < 0) {
      throw new IllegalArgumentException("reapAfter (" + reapAfter + ") must be >= 1 min");
    }
  }

  /** The defaults; see {@link #builder}. */
  public static ReaperConfig of(String datacenter) {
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

  /** See {@link Builder#prefix}. */
  public String prefix() {
    return prefix;
  }

  /** See {@link Builder#cluster}. */
  public String cluster() {
    return cluster;
  }

  /** See {@link Builder#reapAfter}. */
  public Duration reapAfter() {
    return reapAfter;
  }

  /** Collects the settings. Not thread-safe. */
  public static final class Builder {
    private final String datacenter;
    private String prefix = RegistrationConfig.DEFAULT_PREFIX;
    private String cluster = "";
    private Duration reapAfter = Duration.ofMinutes(10);

    private Builder(String datacenter) {
      this.datacenter = datacenter;
    }

    /** The members' {@link RegistrationConfig#prefix()}. Default: {@code paceline}. */
    public Builder prefix(String value) {
      prefix = value;
      return this;
    }

    /** The members' {@link RegistrationConfig#cluster()}. Default: empty. */
    public Builder cluster(String value) {
      cluster = value;
      return this;
    }

    /**
     * How long a dead member's node stays in the catalog as critical, at least 1 min. Default: 10
     * min.
     */
    public Builder reapAfter(Duration value) {
      reapAfter = value;
      return this;
    }

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException naming the rule and the value, if a setting is invalid
     */
    public ReaperConfig build() {
      return new ReaperConfig(this);
    }
  }
}
