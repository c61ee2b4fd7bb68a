package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.Arguments;

/** The contents of responses. The defaults follow the RFCs where Consul does not. Immutable. */
@AutoValue
public abstract class ResponseConfig {
  private static final int RECORD_LIMIT = 100;

  ResponseConfig() {}

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new AutoValue_ResponseConfig.Builder()
        .onlyPassing(false)
        .recordLimit(RECORD_LIMIT)
        .truncation(true)
        .nodeMetaTxt(true)
        .txtTagsAndMeta(false)
        .udpPayloadMax(1_232);
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** Returns whether instances with a warning are omitted as well as critical ones. */
  public abstract boolean onlyPassing();

  /** Returns the maximum number of records of one type in a response. */
  public abstract int recordLimit();

  /** Returns whether a truncated response has the TC flag (RFC 2181 section 9). */
  public abstract boolean truncation();

  /** Returns whether a node's meta accompanies its address, as additional TXT records. */
  public abstract boolean nodeMetaTxt();

  /** Returns whether the TXT records at a service's name have the instances' tags and meta. */
  public abstract boolean txtTagsAndMeta();

  /**
   * Returns the largest UDP response in bytes, if the client's advertised size (RFC 6891) does not
   * fit the outgoing interface.
   */
  public abstract int udpPayloadMax();

  /**
   * A builder for {@link ResponseConfig}. Values are validated by {@link #build}. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets whether instances with a warning are omitted (Consul: {@code only_passing}). Default:
     * false.
     */
    public abstract Builder onlyPassing(boolean value);

    /**
     * Limits the records of one type in a response, as Consul's {@code a_record_limit} does for
     * addresses. It must be positive; {@link Integer#MAX_VALUE} allows as many as fit. Beyond the
     * limit each client gets a stable subset, and the subsets are spread evenly across clients.
     * Default: 100, the most that BIND accepts by default ({@code max-records-per-type}).
     */
    public abstract Builder recordLimit(int value);

    /**
     * Sets whether truncated responses have the TC flag (Consul: {@code enable_truncate}). Without
     * it, clients cannot tell that records are missing. Default: true.
     */
    public abstract Builder truncation(boolean value);

    /**
     * Sets whether a node's metadata accompanies its address (Consul: {@code
     * enable_additional_node_meta_txt}). Default: true.
     */
    public abstract Builder nodeMetaTxt(boolean value);

    /**
     * Sets whether to add each instance's tags and meta to its TXT record at the service's name, as
     * {@code tag.0=v2} and {@code meta.owner=shop}. DNS has no token, so every client that reaches
     * the server can then read them. Default: false.
     */
    public abstract Builder txtTagsAndMeta(boolean value);

    /**
     * Sets the maximum size of a UDP response, from 512 to 65,507 bytes. Default: 1,232. Larger
     * responses may be fragmented, and fragments can be lost or forged.
     */
    public abstract Builder udpPayloadMax(int value);

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public ResponseConfig build() {
      ResponseConfig config = autoBuild();
      Arguments.positive("record limit", config.recordLimit());
      int payload = config.udpPayloadMax();
      Arguments.require(
          payload >= 512 && payload <= 65_507, "UDP payload size", payload, "be 512 to 65507");
      return config;
    }

    abstract ResponseConfig autoBuild();
  }
}
