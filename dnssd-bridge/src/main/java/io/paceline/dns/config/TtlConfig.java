package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.Names;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How long resolvers may cache a response, in whole seconds from 0 to 2,147,483,647. All TTLs
 * default to zero, as in Consul, so clients see catalog changes immediately. A higher TTL saves
 * queries but delays changes by up to that time. Immutable.
 */
@AutoValue
public abstract class TtlConfig {

  TtlConfig() {}

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new AutoValue_TtlConfig.Builder()
        .node(Duration.ZERO)
        .services(Map.of())
        .negative(Duration.ZERO);
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** Returns the TTL of the addresses and TXT records of nodes. */
  public abstract Duration node();

  /** Returns the TTLs by service name or pattern, in lower case. */
  public abstract Map<String, Duration> services();

  /** Returns the TTL of NXDOMAIN and NODATA responses. */
  public abstract Duration negative();

  /** Returns the TTL of one service, by its exact name or else by the longest prefix. */
  public Duration service(String service) {
    String name = Names.lowerCase(service);
    Duration best = services().get(name);
    if (best != null) {
      return best;
    }
    best = Duration.ZERO;
    int longest = -1;
    for (Map.Entry<String, Duration> entry : services().entrySet()) {
      String prefix = entry.getKey();
      boolean matches =
          prefix.endsWith("*") && name.startsWith(prefix.substring(0, prefix.length() - 1));
      if (matches && prefix.length() > longest) {
        longest = prefix.length();
        best = entry.getValue();
      }
    }
    return best;
  }

  /** A builder for {@link TtlConfig}. Values are validated by {@link #build}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Sets the TTL of node records (Consul: {@code node_ttl}). */
    public abstract Builder node(Duration value);

    /**
     * Sets the TTLs by service (Consul: {@code service_ttl}). A key is an exact name, a prefix that
     * ends in {@code *}, or {@code *} alone. The exact name wins, then the longest prefix.
     */
    public abstract Builder services(Map<String, Duration> value);

    /** Sets the TTL of negative responses (RFC 2308; Consul: {@code soa.min_ttl}). */
    public abstract Builder negative(Duration value);

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public TtlConfig build() {
      Map<String, Duration> byPattern = new LinkedHashMap<>();
      services()
          .forEach((name, ttl) -> byPattern.put(pattern(name), ttl("TTL of service " + name, ttl)));
      TtlConfig config = services(Collections.unmodifiableMap(byPattern)).autoBuild();
      ttl("node TTL", config.node());
      ttl("negative TTL", config.negative());
      return config;
    }

    abstract TtlConfig autoBuild();

    abstract Map<String, Duration> services();

    private static String pattern(String value) {
      int star = value.indexOf('*');
      Arguments.require(
          star < 0 || star == value.length() - 1,
          "service of a TTL",
          "\"" + value + "\"",
          "have * at its end only");
      return Names.lowerCase(value);
    }

    /** Validates a TTL, which has 31 bits (RFC 2181 section 8). */
    private static Duration ttl(String setting, Duration value) {
      boolean valid = !value.isNegative() && value.toSeconds() <= Integer.MAX_VALUE;
      Arguments.require(valid, setting, value, "be 0 to 2147483647 seconds");
      return value;
    }
  }
}
