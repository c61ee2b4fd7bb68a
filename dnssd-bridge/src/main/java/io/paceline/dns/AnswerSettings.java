package io.paceline.dns;

import io.paceline.service.HealthStatus;
import io.paceline.service.selection.SelectionPolicy;

/**
 * The contents of responses. Consul's option names are in parentheses.
 *
 * @param onlyPassing whether instances with a warning are omitted as well as critical ones ({@code
 *     only_passing})
 * @param limits the maximum number of records per type
 * @param udpAnswerLimit the maximum number of answer records over UDP without EDNS, 0 for as many
 *     as fit ({@code udp_answer_limit}; Consul's default is 3)
 * @param truncation whether a truncated response has the TC flag, as in RFC 2181 section 9 ({@code
 *     enable_truncate}); without it, clients cannot tell that records are missing
 * @param nodeMetaTxt whether a node's meta accompanies its address, as TXT records in the
 *     additional section ({@code enable_additional_node_meta_txt})
 * @param serviceTxt whether {@code web.service.consul} has the TXT records of its instances; Consul
 *     has none
 * @param udpPayloadMax the largest UDP response in bytes, if the client's advertised size (RFC
 *     6891) does not fit the outgoing interface; more than 1,232 risks IP fragments, which can be
 *     lost or forged
 */
public record AnswerSettings(
    boolean onlyPassing,
    RecordLimits limits,
    int udpAnswerLimit,
    boolean truncation,
    boolean nodeMetaTxt,
    boolean serviceTxt,
    int udpPayloadMax) {
  /** The defaults, which follow the RFCs where Consul does not. */
  public static final AnswerSettings DEFAULT =
      new AnswerSettings(false, RecordLimits.DEFAULT, 0, true, true, false, 1_232);

  public AnswerSettings {
    RecordLimits.requireCount("UDP answer limit", udpAnswerLimit);
    if (udpPayloadMax < 512 || udpPayloadMax > 65_507) {
      throw new IllegalArgumentException(
          "UDP payload size (" + udpPayloadMax + ") must be 512 to 65507");
    }
  }

  /** Restricts the policy to the health states that responses may include. */
  SelectionPolicy narrowed(SelectionPolicy policy) {
    return onlyPassing ? policy.withWorstHealth(HealthStatus.PASSING) : policy;
  }
}
