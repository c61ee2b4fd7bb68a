package io.paceline.sidecar.agent;

import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.SharedServices;

/**
 * How an agent uses Consul's servers.
 *
 * @param servers their addresses and connection settings
 * @param defaultToken for forwarded requests that have no token
 * @param reads consistency of reads; the agent watches every service
 * @param source the catalog that DNS and HTTP read
 * @param shared the services that gossip and Consul share; any other service known to Consul is
 *     served from Consul alone
 * @param register whether to register local services in Consul and mark dead peers critical there;
 *     requires a token with write access
 * @param mirror whether to register instances of shared services in the other catalog too
 */
public record ConsulSettings(
    ConsulConfig servers,
    ConsulToken defaultToken,
    ConsulCatalogConfig reads,
    AnswerSource source,
    SharedServices shared,
    boolean register,
    boolean mirror) {

  /** The catalog that DNS and HTTP read. */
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
   * Without stale reads, Consul's data is served only while it is fresh (Consul: {@code allow_stale
   * = false}). If it is merged with gossip, which is always fresh, it is still served.
   */
  boolean showsStale() {
    return source != AnswerSource.CONSUL || reads.consistency() == ReadConsistency.STALE;
  }
}
