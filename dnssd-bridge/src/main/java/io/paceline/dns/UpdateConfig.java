package io.paceline.dns;

import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of registration by DNS UPDATE (RFC 2136), with TSIG (RFC 8945) and leases (RFC
 * 9664). Immutable.
 *
 * <p>Keep the logger {@code org.xbill.DNS.TSIG} above debug level. At that level dnsjava logs the
 * correct signature of a forged message.
 *
 * @see DnsServer#start(DnsConfig, ServiceCatalog, ServiceRegistry)
 */
public final class UpdateConfig {
  private static final Duration LEASE_MAX = Duration.ofDays(365);

  private record Values(List<UpdateKey> keys, Optional<Duration> defaultLease) {}

  private final Values values;

  private UpdateConfig(Values values) {
    this.values = values;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.keys = values.keys();
    builder.defaultLease = values.defaultLease();
    return builder;
  }

  /** The keys that may sign updates. */
  public List<UpdateKey> keys() {
    return values.keys();
  }

  /** The lease of an update that requests none; empty if such a registration does not expire. */
  public Optional<Duration> defaultLease() {
    return values.defaultLease();
  }

  boolean isEnabled() {
    return !keys().isEmpty();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof UpdateConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "UpdateConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private List<UpdateKey> keys = List.of();
    private Optional<Duration> defaultLease = Optional.of(Duration.ofHours(2));

    private Builder() {}

    /** With different names. Default: none, so that all updates are refused. */
    public Builder keys(List<UpdateKey> value) {
      Set<String> names = new HashSet<>();
      for (UpdateKey key : value) {
        Arguments.require(names.add(key.name()), "update key", key.name(), "be given only once");
      }
      keys = List.copyOf(value);
      return this;
    }

    /**
     * 1 second to 365 days. A client that requests a lease gets 30 seconds to 24 hours; a default
     * outside that range extends it. Default: two hours.
     */
    public Builder defaultLease(Duration value) {
      boolean valid = value.toSeconds() >= 1 && value.compareTo(LEASE_MAX) <= 0;
      Arguments.require(valid, "update lease", value, "be 1 second to 365 days");
      defaultLease = Optional.of(value);
      return this;
    }

    /** Registrations expire only if their update requests a lease. */
    public Builder noDefaultLease() {
      defaultLease = Optional.empty();
      return this;
    }

    /** The immutable settings. */
    public UpdateConfig build() {
      return new UpdateConfig(new Values(keys, defaultLease));
    }
  }
}
