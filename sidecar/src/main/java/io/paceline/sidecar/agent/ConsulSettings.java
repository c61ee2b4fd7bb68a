package io.paceline.sidecar.agent;

import io.paceline.consul.CatalogConfig;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ConsulToken;
import io.paceline.consul.ReadConsistency;
import io.paceline.consul.SharedServices;

/**
 * What an agent has to do with Consul's servers.
 *
 * @param servers which, and how to talk to them
 * @param defaultToken for requests that are passed through without a token of their own
 * @param reads how fresh what it reads has to be; it follows every service
 * @param source where DNS and HTTP answers come from
 * @param shared the services that gossip and Consul share; every other one that Consul knows is
 *     answered from Consul alone
 * @param register whether the services of this agent are registered in Consul, and dead peers are
 *     turned critical there: what takes a token that may write
 * @param mirror whether instances of shared services are registered in the other catalog, too
 */
public record ConsulSettings(
    ConsulConfig servers,
    ConsulToken defaultToken,
    CatalogConfig reads,
    AnswerSource source,
    SharedServices shared,
    boolean register,
    boolean mirror) {

  /** Where DNS and HTTP answers come from. */
  public enum AnswerSource {
    GOSSIP,
    CONSUL,
    BOTH;

    /** Reads {@code gossip}, {@code consul} or {@code both}. */
    public static AnswerSource parse(String text) {
      return switch (text) {
        case "gossip" -> GOSSIP;
        case "consul" -> CONSUL;
        case "both" -> BOTH;
        default ->
            throw new IllegalArgumentException(
                "the source of answers must be gossip, consul or both, not \"" + text + "\"");
      };
    }
  }

  public ConsulSettings {
    if (mirror && !register) {
      throw new IllegalArgumentException("an agent that does not register in Consul cannot mirror");
    }
  }

  /** Whether the agent reads Consul's catalog at all. */
  boolean needsCatalog() {
    return source != AnswerSource.GOSSIP || mirror;
  }

  /**
   * Without stale reads, what only Consul knows is answered only while it is fresh, as Consul's own
   * {@code allow_stale = false} has it. Beside gossip, whose part is always fresh, it is shown on.
   */
  boolean showsStale() {
    return source != AnswerSource.CONSUL || reads.consistency() == ReadConsistency.STALE;
  }
}
