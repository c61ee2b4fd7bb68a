package io.paceline.consul.settings;

import java.util.List;

/**
 * An agent that takes the place of a Consul client in the LAN pool.
 *
 * @param node the name of the agent's node
 * @param readTokens the tokens to try for lookups, in order, if the agent's own token is not
 *     allowed to read other nodes
 */
public record PoolAgent(String node, List<ConsulToken> readTokens) {
  /**
   * The {@code User-Agent} sent by pool agents. Other agents reject requests that carry it, so that
   * two agents never use each other as servers when {@code retry_join} also lists clients.
   */
  public static final String USER_AGENT = "paceline-lan";
}
