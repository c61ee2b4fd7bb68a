package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last known result of one health check of an instance. The check itself runs in the owner's
 * process.
 */
public final class CheckReport {
  /** Longer outputs are truncated, because each record is replicated to every peer. */
  public static final int OUTPUT_BYTES_MAX = 512;

  /** Precedes the type of a node check; see {@link #isNodeCheck}. */
  public static final String NODE_TYPE_PREFIX = "node/";

  private static final String MAINTENANCE = "maintenance";

  private final String id;
  private final String name;
  private final HealthStatus status;
  private final String type;
  private final String notes;
  private final String output;
  private final String definition;

  private CheckReport(Builder builder) {
    id = builder.id;
    name = builder.name;
    status = builder.status;
    type = builder.type;
    notes = builder.notes;
    output = builder.output;
    definition = builder.definition;
  }

  /**
   * A builder for the result of a check.
   *
   * @throws IllegalArgumentException if the id is empty
   */
  public static Builder builder(String id, HealthStatus status) {
    return new Builder(id, status);
  }

  /** A builder initialized from this check. */
  public Builder toBuilder() {
    return new Builder(id, status)
        .name(name)
        .type(type)
        .notes(notes)
        .output(output)
        .definition(definition);
  }

  /** The id, unique within the instance. */
  public String id() {
    return id;
  }

  /** The display name. */
  public String name() {
    return name;
  }

  /** The last result. */
  public HealthStatus status() {
    return status;
  }

  /** Free text that says how it is checked, for instance {@code ttl} or {@code http}. */
  public String type() {
    return type;
  }

  /** Free text for operators. */
  public String notes() {
    return notes;
  }

  /** The output of the last run. */
  public String output() {
    return output;
  }

  /**
   * How an external monitor such as consul-esm should run the check: Consul's {@code Definition},
   * as JSON. Paceline only stores it.
   */
  public Optional<String> definition() {
    return definition.isEmpty() ? Optional.empty() : Optional.of(definition);
  }

  /**
   * Whether this is a node check. Gossip replicates only services, so a node check is copied into
   * each service of its node, with the type prefix {@code node/}.
   */
  public boolean isNodeCheck() {
    return type.startsWith(NODE_TYPE_PREFIX);
  }

  /** Whether it marks its service, or its node, as under maintenance. */
  public boolean isMaintenance() {
    return type.equals(MAINTENANCE) || type.equals(NODE_TYPE_PREFIX + MAINTENANCE);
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

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CheckReport that
        && id.equals(that.id)
        && name.equals(that.name)
        && status == that.status
        && type.equals(that.type)
        && notes.equals(that.notes)
        && output.equals(that.output)
        && definition.equals(that.definition);
  }

  @Override
  public int hashCode() {
    return Objects.hash(id, name, status, type, notes, output, definition);
  }

  @Override
  public String toString() {
    return "Check[id=%s, name=%s, status=%s, type=%s, notes=%s, output=%s]"
        .formatted(id, name, status, type, notes, output);
  }

  /** Builds a check. Not thread-safe. */
  public static final class Builder {
    private final String id;
    private String name;
    private HealthStatus status;
    private String type = "";
    private String notes = "";
    private String output = "";
    private String definition = "";

    private Builder(String id, HealthStatus status) {
      if (id.isEmpty()) {
        throw new IllegalArgumentException("a check needs an id");
      }
      this.id = id;
      this.name = id;
      this.status = requireNonNull(status, "status");
    }

    /** The display name; the id by default. */
    public Builder name(String value) {
      name = requireNonNull(value, "name");
      return this;
    }

    /** Replaces the last result. */
    public Builder status(HealthStatus value) {
      status = requireNonNull(value, "status");
      return this;
    }

    /** How it is checked; empty by default. */
    public Builder type(String value) {
      type = requireNonNull(value, "type");
      return this;
    }

    /** Free text for operators; empty by default. */
    public Builder notes(String value) {
      notes = requireNonNull(value, "notes");
      return this;
    }

    /** Truncated to {@value CheckReport#OUTPUT_BYTES_MAX} bytes of UTF-8; empty by default. */
    public Builder output(String value) {
      output = truncate(value);
      return this;
    }

    /**
     * See {@link CheckReport#definition}; empty for none, the default. Every member can read it.
     */
    public Builder definition(String value) {
      definition = requireNonNull(value, "definition");
      return this;
    }

    /** Builds the immutable check. */
    public CheckReport build() {
      return new CheckReport(this);
    }
  }
}
