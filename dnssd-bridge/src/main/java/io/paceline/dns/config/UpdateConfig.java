package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The settings of registration by DNS UPDATE (RFC 2136), with TSIG (RFC 8945) and leases (RFC
 * 9664). The server must be started with a registry. Immutable.
 */
@AutoValue
public abstract class UpdateConfig {
  private static final Duration LEASE_MAX = Duration.ofDays(365);

  UpdateConfig() {}

  /** A builder with the defaults. */
  public static Builder builder() {
    return new AutoValue_UpdateConfig.Builder().keys(List.of()).defaultLease(Duration.ofHours(2));
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** The keys that may sign updates at the moment. */
  public List<UpdateKey> keys() {
    return keySource().get();
  }

  abstract Supplier<List<UpdateKey>> keySource();

  private record FixedKeys(List<UpdateKey> get) implements Supplier<List<UpdateKey>> {}

  /** The lease of an update that requests none; empty if such a registration does not expire. */
  public abstract Optional<Duration> defaultLease();

  /** {@link #build} checks the values. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** With different names. Default: none, so that all updates are refused. */
    public Builder keys(List<UpdateKey> value) {
      return keySource(new FixedKeys(List.copyOf(value)));
    }

    /**
     * Keys that can be rotated: each signed message is verified with the supplier's current ones. A
     * server that starts without any key refuses updates for as long as it runs. Registrations of a
     * removed key stay until their leases expire.
     *
     * @param value is called by the server's event loops; it must be fast and must not throw
     */
    public abstract Builder keySource(Supplier<List<UpdateKey>> value);

    /**
     * 1 second to 365 days. A client that requests a lease gets 30 seconds to 24 hours; a default
     * outside that range extends it. Default: two hours.
     */
    public abstract Builder defaultLease(Duration value);

    /** Registrations expire only if their update requests a lease. */
    public Builder noDefaultLease() {
      return defaultLease(Optional.empty());
    }

    /**
     * The immutable settings.
     *
     * @throws IllegalArgumentException naming the invalid setting and its rule
     */
    public UpdateConfig build() {
      UpdateConfig config = autoBuild();
      Set<String> names = new HashSet<>();
      for (UpdateKey key : config.keys()) {
        Arguments.require(names.add(key.name()), "update key", key.name(), "be given only once");
      }
      config.defaultLease().ifPresent(Builder::requireLease);
      return config;
    }

    abstract UpdateConfig autoBuild();

    abstract Builder defaultLease(Optional<Duration> value);

    private static void requireLease(Duration lease) {
      boolean valid = lease.toSeconds() >= 1 && lease.compareTo(LEASE_MAX) <= 0;
      Arguments.require(valid, "update lease", lease, "be 1 second to 365 days");
    }
  }
}
