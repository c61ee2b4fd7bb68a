package io.paceline.dns;

import io.paceline.dns.internal.Labels;
import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How long resolvers may cache a response, in whole seconds from 0 to 2,147,483,647. All TTLs
 * default to zero, as in Consul, so clients see catalog changes immediately. A higher TTL saves
 * queries but delays changes by up to that time. Immutable.
 */
public final class TtlConfig {

  private record Values(Duration node, Map<String, Duration> services, Duration negative) {}

  private final Values values;

  private TtlConfig(Values values) {
    this.values = values;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.node = values.node();
    builder.services = values.services();
    builder.negative = values.negative();
    return builder;
  }

  /** The TTL of the addresses and TXT records of nodes. */
  public Duration node() {
    return values.node();
  }

  /** The TTLs by service name or pattern, in lower case. */
  public Map<String, Duration> services() {
    return values.services();
  }

  /** The TTL of NXDOMAIN and NODATA responses. */
  public Duration negative() {
    return values.negative();
  }

  long nodeSeconds() {
    return node().toSeconds();
  }

  long negativeSeconds() {
    return negative().toSeconds();
  }

  long serviceSeconds(String service) {
    String name = Labels.lowerCase(service);
    Duration best = services().get(name);
    if (best != null) {
      return best.toSeconds();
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
    return best.toSeconds();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TtlConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "TtlConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private Duration node = Duration.ZERO;
    private Map<String, Duration> services = Map.of();
    private Duration negative = Duration.ZERO;

    private Builder() {}

    /** The TTL of node records (Consul: {@code node_ttl}). */
    public Builder node(Duration value) {
      node = ttl("node TTL", value);
      return this;
    }

    /**
     * The TTLs by service (Consul: {@code service_ttl}). A key is an exact name, a prefix that ends
     * in {@code *}, or {@code *} alone. The exact name wins, then the longest prefix.
     */
    public Builder services(Map<String, Duration> value) {
      Map<String, Duration> copy = new LinkedHashMap<>();
      value.forEach((name, ttl) -> copy.put(pattern(name), ttl("TTL of service " + name, ttl)));
      services = Collections.unmodifiableMap(copy);
      return this;
    }

    /** The TTL of negative responses (RFC 2308; Consul: {@code soa.min_ttl}). */
    public Builder negative(Duration value) {
      negative = ttl("negative TTL", value);
      return this;
    }

    /** The immutable settings. */
    public TtlConfig build() {
      return new TtlConfig(new Values(node, services, negative));
    }

    private static String pattern(String value) {
      int star = value.indexOf('*');
      Arguments.require(
          star < 0 || star == value.length() - 1,
          "service of a TTL",
          "\"" + value + "\"",
          "have * at its end only");
      return Labels.lowerCase(value);
    }

    /** RFC 2181 section 8: a TTL has 31 bits. */
    private static Duration ttl(String setting, Duration value) {
      boolean valid = !value.isNegative() && value.toSeconds() <= Integer.MAX_VALUE;
      Arguments.require(valid, setting, value, "be 0 to 2147483647 seconds");
      return value;
    }
  }
}
