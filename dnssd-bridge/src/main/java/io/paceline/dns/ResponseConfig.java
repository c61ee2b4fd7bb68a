package io.paceline.dns;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.validation.Arguments;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Type;

/**
 * The contents of responses. The defaults follow the RFCs where Consul does not. Immutable.
 *
 * <p>Limits are positive; {@link Integer#MAX_VALUE} allows as many records as fit. Beyond a record
 * limit each client gets a stable subset, and the subsets are spread evenly across clients. BIND
 * rejects more than 100 records of a type by default ({@code max-records-per-type}).
 */
public final class ResponseConfig {
  private static final int RECORD_LIMIT = 100;

  private record Values(
      boolean onlyPassing,
      int aRecordLimit,
      int srvRecordLimit,
      int ptrRecordLimit,
      int txtRecordLimit,
      int udpAnswerLimit,
      boolean truncation,
      boolean nodeMetaTxt,
      boolean txtTagsAndMeta,
      int udpPayloadMax) {}

  private final Values values;

  private ResponseConfig(Values values) {
    this.values = values;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.onlyPassing = values.onlyPassing();
    builder.aRecordLimit = values.aRecordLimit();
    builder.srvRecordLimit = values.srvRecordLimit();
    builder.ptrRecordLimit = values.ptrRecordLimit();
    builder.txtRecordLimit = values.txtRecordLimit();
    builder.udpAnswerLimit = values.udpAnswerLimit();
    builder.truncation = values.truncation();
    builder.nodeMetaTxt = values.nodeMetaTxt();
    builder.txtTagsAndMeta = values.txtTagsAndMeta();
    builder.udpPayloadMax = values.udpPayloadMax();
    return builder;
  }

  /** Whether instances with a warning are omitted as well as critical ones. */
  public boolean onlyPassing() {
    return values.onlyPassing();
  }

  /** The maximum number of A or AAAA records in a response. */
  public int aRecordLimit() {
    return values.aRecordLimit();
  }

  /** The maximum number of SRV records in a response, and of TXT records at a service's name. */
  public int srvRecordLimit() {
    return values.srvRecordLimit();
  }

  /** The maximum number of PTR records in a response. */
  public int ptrRecordLimit() {
    return values.ptrRecordLimit();
  }

  /** The maximum number of TXT records with a node's meta in a response. */
  public int txtRecordLimit() {
    return values.txtRecordLimit();
  }

  /** The maximum number of answer records over UDP without EDNS. */
  public int udpAnswerLimit() {
    return values.udpAnswerLimit();
  }

  /** Whether a truncated response has the TC flag (RFC 2181 section 9). */
  public boolean truncation() {
    return values.truncation();
  }

  /** Whether a node's meta accompanies its address, as additional TXT records. */
  public boolean nodeMetaTxt() {
    return values.nodeMetaTxt();
  }

  /** Whether the TXT records at a service's name have the instances' tags and meta. */
  public boolean txtTagsAndMeta() {
    return values.txtTagsAndMeta();
  }

  /**
   * The largest UDP response in bytes, if the client's advertised size (RFC 6891) does not fit the
   * outgoing interface.
   */
  public int udpPayloadMax() {
    return values.udpPayloadMax();
  }

  int recordLimit(int type) {
    return switch (type) {
      case Type.A, Type.AAAA -> aRecordLimit();
      case Type.SRV -> srvRecordLimit();
      case Type.PTR -> ptrRecordLimit();
      case Type.TXT -> txtRecordLimit();
      default -> Integer.MAX_VALUE;
    };
  }

  /** Restricts the policy to the health states that responses may include. */
  SelectionPolicy narrowed(SelectionPolicy policy) {
    return onlyPassing() ? policy.toBuilder().worstHealth(HealthStatus.PASSING).build() : policy;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ResponseConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "ResponseConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private boolean onlyPassing;
    private int aRecordLimit = RECORD_LIMIT;
    private int srvRecordLimit = RECORD_LIMIT;
    private int ptrRecordLimit = RECORD_LIMIT;
    private int txtRecordLimit = RECORD_LIMIT;
    private int udpAnswerLimit = Integer.MAX_VALUE;
    private boolean truncation = true;
    private boolean nodeMetaTxt = true;
    private boolean txtTagsAndMeta;
    private int udpPayloadMax = 1_232;

    private Builder() {}

    /** Omits instances with a warning (Consul: {@code only_passing}). Default: false. */
    public Builder onlyPassing(boolean value) {
      onlyPassing = value;
      return this;
    }

    /** Limits A or AAAA records (Consul: {@code a_record_limit}). Default: 100. */
    public Builder aRecordLimit(int value) {
      aRecordLimit = Arguments.positive("A record limit", value);
      return this;
    }

    /** Limits SRV records, and the TXT records that describe the same instances. Default: 100. */
    public Builder srvRecordLimit(int value) {
      srvRecordLimit = Arguments.positive("SRV record limit", value);
      return this;
    }

    /** Limits PTR records. Default: 100. */
    public Builder ptrRecordLimit(int value) {
      ptrRecordLimit = Arguments.positive("PTR record limit", value);
      return this;
    }

    /** Limits the TXT records with a node's meta. Default: 100. */
    public Builder txtRecordLimit(int value) {
      txtRecordLimit = Arguments.positive("TXT record limit", value);
      return this;
    }

    /**
     * Limits answer records over UDP without EDNS (Consul: {@code udp_answer_limit}). Default: as
     * many as fit; Consul's is 3.
     */
    public Builder udpAnswerLimit(int value) {
      udpAnswerLimit = Arguments.positive("UDP answer limit", value);
      return this;
    }

    /**
     * Sets TC in truncated responses (Consul: {@code enable_truncate}). Without it, clients cannot
     * tell that records are missing. Default: true.
     */
    public Builder truncation(boolean value) {
      truncation = value;
      return this;
    }

    /** Adds node meta (Consul: {@code enable_additional_node_meta_txt}). Default: true. */
    public Builder nodeMetaTxt(boolean value) {
      nodeMetaTxt = value;
      return this;
    }

    /**
     * Adds each instance's tags and meta to its TXT record at the service's name, as {@code
     * tag.0=v2} and {@code meta.owner=shop}. DNS has no token, so every client that reaches the
     * server can then read them. Default: false.
     */
    public Builder txtTagsAndMeta(boolean value) {
      txtTagsAndMeta = value;
      return this;
    }

    /**
     * 512 to 65,507 bytes. Default: 1,232; more risks IP fragments, which can be lost or forged.
     */
    public Builder udpPayloadMax(int value) {
      Arguments.require(
          value >= 512 && value <= 65_507, "UDP payload size", value, "be 512 to 65507");
      udpPayloadMax = value;
      return this;
    }

    /** The immutable settings. */
    public ResponseConfig build() {
      return new ResponseConfig(
          new Values(
              onlyPassing,
              aRecordLimit,
              srvRecordLimit,
              ptrRecordLimit,
              txtRecordLimit,
              udpAnswerLimit,
              truncation,
              nodeMetaTxt,
              txtTagsAndMeta,
              udpPayloadMax));
    }
  }
}
