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
   * The {@code User-Agent} that pool agents send and that other agents reject. This keeps two
   * agents from using each other as servers, since {@code retry_join} can also list clients.
   */
  public static final String USER_AGENT = "paceline-lan";
}
