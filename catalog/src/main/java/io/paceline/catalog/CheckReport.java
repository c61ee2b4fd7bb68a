package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The last known result of one health check of an instance. The check itself runs in the owner's
 * process.
 */
@AutoValue
public abstract class CheckReport {
  /** Longer outputs are truncated, because each record is replicated to every peer. */
  public static final int OUTPUT_BYTES_MAX = 512;

  /** Precedes the type of a node check; see {@link #isNodeCheck}. */
  public static final String NODE_TYPE_PREFIX = "node/";

  private static final String MAINTENANCE = "maintenance";

  CheckReport() {}

  /**
   * A builder for the result of a check.
   *
   * @throws IllegalArgumentException if the id is empty
   */
  public static Builder builder(String id, HealthStatus status) {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("a check needs an id");
    }
    return new AutoValue_CheckReport.Builder()
        .id(id)
        .name(id)
        .status(status)
        .type("")
        .notes("")
        .output("");
  }

  /** A builder initialized from this check. */
  public abstract Builder toBuilder();

  /** The id, unique within the instance. */
  public abstract String id();

  /** The display name. */
  public abstract String name();

  /** The last result. */
  public abstract HealthStatus status();

  /** Free text that says how it is checked, for instance {@code ttl} or {@code http}. */
  public abstract String type();

  /** Free text for operators. */
  public abstract String notes();

  /** The output of the last run. */
  public abstract String output();

  /**
   * How an external monitor such as consul-esm should run the check: Consul's {@code Definition},
   * as JSON. Paceline only stores it.
   */
  public abstract Optional<String> definition();

  /**
   * Whether this is a node check. Gossip replicates only services, so a node check is copied into
   * each service of its node, with the type prefix {@code node/}.
   */
  public boolean isNodeCheck() {
    return type().startsWith(NODE_TYPE_PREFIX);
  }

  /** Whether it marks its service, or its node, as under maintenance. */
  public boolean isMaintenance() {
    return type().equals(MAINTENANCE) || type().equals(NODE_TYPE_PREFIX + MAINTENANCE);
  }

  /** Cuts at a code point, so that the text stays valid UTF-8. */
  private static String truncate(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (utf8.length <= OUTPUT_BYTES_MAX) {
      return text;
    }
    int end = OUTPUT_BYTES_MAX;
    while (end > 0 && (utf8[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(utf8, 0, end, StandardCharsets.UTF_8);
  }

  /** Without the definition, which may hold secrets. */
  @Override
  public final String toString() {
    return "CheckReport{id=%s, name=%s, status=%s, type=%s, notes=%s, output=%s}"
        .formatted(id(), name(), status(), type(), notes(), output());
  }

  /** Builds a check. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** The display name; the id by default. */
    public abstract Builder name(String value);

    /** Replaces the last result. */
    public abstract Builder status(HealthStatus value);

    /** How it is checked; empty by default. */
    public abstract Builder type(String value);

    /** Free text for operators; empty by default. */
    public abstract Builder notes(String value);

    /** Truncated to {@value CheckReport#OUTPUT_BYTES_MAX} bytes of UTF-8; empty by default. */
    public abstract Builder output(String value);

    /**
     * See {@link CheckReport#definition}; empty for none, the default. Every member can read it.
     */
    public Builder definition(String value) {
      return definition(Arguments.unlessEmpty("definition", value));
    }

    /** Builds the immutable check. */
    public CheckReport build() {
      return output(truncate(output())).autoBuild();
    }

    abstract Builder id(String value);

    abstract Builder definition(Optional<String> value);

    abstract String output();

    abstract CheckReport autoBuild();
  }
}
