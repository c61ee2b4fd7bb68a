package io.paceline.consul.settings;

import java.util.List;

/**
 * An agent that takes the place of a Consul client in the LAN pool.
 *
 * @param node the name of its node
 * @param readTokens the tokens to try for lookups, in order, if its own may not read other nodes
 */
public record PoolAgent(String node, List<ConsulToken> readTokens) {
  /**
   * The {@code User-Agent} of its requests, which other agents reject. Its servers may come from
   * {@code retry_join}, which can list clients too, and two agents must not use each other as
   * servers.
   */
  public static final String USER_AGENT = "paceline-lan";
}
