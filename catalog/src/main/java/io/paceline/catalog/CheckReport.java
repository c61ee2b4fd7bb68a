package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.DisplayText;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The last known result of one of an instance's health checks. The check itself runs in the process
 * that owns the instance.
 */
@AutoValue
public abstract class CheckReport {
  /**
   * The maximum size of a check's output. Longer output is truncated, because each record is
   * replicated to every peer.
   */
  public static final int MAX_OUTPUT_BYTES = 512;

  /** The type prefix that identifies a node check; see {@link #isNodeCheck}. */
  public static final String NODE_TYPE_PREFIX = "node/";

  private static final String MAINTENANCE = "maintenance";

  CheckReport() {}

  /**
   * Returns a builder for the result of a check.
   *
   * @throws IllegalArgumentException if the ID is empty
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

  /** Returns a builder that is initialized with this check's values. */
  public abstract Builder toBuilder();

  /** Returns the check's ID, which is unique within the instance. */
  public abstract String id();

  /** Returns the display name. */
  public abstract String name();

  /** Returns the last result. */
  public abstract HealthStatus status();

  /** Returns the type of the check as free text, for example {@code ttl} or {@code http}. */
  public abstract String type();

  /** Returns the free-form notes for operators. */
  public abstract String notes();

  /** Returns the output of the last run. */
  public abstract String output();

  /**
   * Returns Consul's {@code Definition} as JSON, which tells an external monitor such as consul-esm
   * how to run the check. Paceline only stores it.
   */
  public abstract Optional<String> definition();

  /**
   * Returns whether this is a node check. Gossip replicates only services, so node checks are
   * copied to every service on the node, with {@code node/} prepended to their type.
   */
  public boolean isNodeCheck() {
    return type().startsWith(NODE_TYPE_PREFIX);
  }

  /** Returns whether this check marks its service, or its node, as being under maintenance. */
  public boolean isMaintenance() {
    return type().equals(MAINTENANCE) || type().equals(NODE_TYPE_PREFIX + MAINTENANCE);
  }

  /** Truncates at a code point boundary, so that the text remains valid UTF-8. */
  private static String truncate(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (utf8.length <= MAX_OUTPUT_BYTES) {
      return text;
    }
    int end = MAX_OUTPUT_BYTES;
    while (end > 0 && (utf8[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(utf8, 0, end, StandardCharsets.UTF_8);
  }

  /** Returns the check as text. The definition is omitted, because it may hold secrets. */
  @Override
  public final String toString() {
    return "check %s (%s)%s"
        .formatted(
            id(), status().text(), output().isEmpty() ? "" : ": " + DisplayText.excerpt(output()));
  }

  /** A builder for {@link CheckReport}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Sets the display name. Default: the ID. */
    public abstract Builder name(String value);

    /** Replaces the last result. */
    public abstract Builder status(HealthStatus value);

    /** Sets the type of the check. Default: empty. */
    public abstract Builder type(String value);

    /** Sets the free-form notes for operators. Default: empty. */
    public abstract Builder notes(String value);

    /**
     * Sets the output, which is truncated to {@value CheckReport#MAX_OUTPUT_BYTES} bytes of UTF-8.
     * Default: empty.
     */
    public abstract Builder output(String value);

    /**
     * Sets the {@link CheckReport#definition}, which every member can read. If it is unset or
     * empty, the check has no definition.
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
