package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.Arguments;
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

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new AutoValue_UpdateConfig.Builder().keys(List.of()).defaultLease(Duration.ofHours(2));
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** Returns the keys that may currently sign updates. */
  public List<UpdateKey> keys() {
    return keySource().get();
  }

  abstract Supplier<List<UpdateKey>> keySource();

  private record FixedKeys(List<UpdateKey> get) implements Supplier<List<UpdateKey>> {}

  /**
   * Returns the lease of an update that requests none, or empty if such a registration never
   * expires.
   */
  public abstract Optional<Duration> defaultLease();

  /**
   * A builder for {@link UpdateConfig}. Values are validated by {@link #build}. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets the keys that may sign updates. Their names must differ. Default: none, so all updates
     * are refused.
     */
    public Builder keys(List<UpdateKey> value) {
      return keySource(new FixedKeys(List.copyOf(value)));
    }

    /**
     * Sets a source of keys that can be rotated. Each signed message is verified with the source's
     * current keys. A server that starts without any key refuses updates for as long as it runs.
     * Registrations of a removed key stay until their leases expire.
     *
     * @param value supplies the keys. The server's event loops call it, so it must be fast and must
     *     not throw
     */
    public abstract Builder keySource(Supplier<List<UpdateKey>> value);

    /**
     * Sets the lease of an update that requests none, from 1 second to 365 days. A client that does
     * request a lease gets between 30 seconds and 24 hours; a default outside that range widens the
     * range. Default: two hours.
     */
    public abstract Builder defaultLease(Duration value);

    /**
     * Removes the default lease, so that a registration expires only if its update requests a
     * lease.
     */
    public Builder noDefaultLease() {
      return defaultLease(Optional.empty());
    }

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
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
