package io.paceline.consul.ecwid;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.ConsulRawClient;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.RegistrationConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Ecwid's {@link ConsulClient} without a Consul agent. Services and checks that are registered "at
 * the agent" are kept and checked in this process, and written to the servers' catalog in the
 * background. All other requests go to the servers, with failover and TLS. Catalog and health reads
 * are stale unless they ask for {@code CONSISTENT}, so they work while Consul has no leader.
 *
 * <p>Thread-safe. Calls block and fail as they do in the Ecwid library: with {@code
 * OperationException} for an error status, and with {@code TransportException} if no server
 * responds.
 */
public final class AgentlessConsul extends ConsulClient implements AutoCloseable {
  private final InProcessAgent agent;

  private AgentlessConsul(InProcessAgent agent) {
    super(new ConsulRawClient(new InProcessHttpClient(agent)));
    this.agent = agent;
  }

  /**
   * Creates a client with the default settings, in place of {@code new ConsulClient(agentHost)}.
   * For an ACL token or a private CA, use {@link #client(ConsulConfig)}.
   *
   * @param servers the Consul servers, each as {@code [http[s]://]HOST[:PORT]}
   * @throws IllegalArgumentException if there is no server, or an address is invalid
   */
  public static AgentlessConsul client(String... servers) {
    return onDefaultNode(
        ClientConfig.of(servers), RegistrationConfig.sessionTtlOrDefault(Optional.empty()));
  }

  /**
   * Creates a client for the given servers, without sending anything yet. Registering the first
   * service creates a node for this process, {@code paceline-HOST-SERVICEID}, at the local address
   * that reaches the servers. Each read chooses its own consistency, so {@code consistency} and
   * {@code maxStale} do not apply.
   *
   * @throws IllegalArgumentException if a setting is invalid
   * @throws IOException if a token or TLS file is unreadable or invalid
   */
  public static AgentlessConsul client(ConsulConfig config) throws IOException {
    return onDefaultNode(
        ClientConfig.load(config), RegistrationConfig.sessionTtlOrDefault(config.sessionTtl()));
  }

  /**
   * Creates a client that registers its services on the node {@code paceline-NODE}. No other
   * process may use that node.
   *
   * @param advertise the IP address or host name of the node
   * @throws IllegalArgumentException if a setting is invalid
   * @throws IOException if a token or TLS file is unreadable or invalid
   */
  public static AgentlessConsul client(ConsulConfig config, String node, String advertise)
      throws IOException {
    RegistrationConfig.Builder builder = RegistrationConfig.builder(node, advertise);
    config.sessionTtl().ifPresent(builder::sessionTtl);
    RegistrationConfig own = builder.build();
    return new AgentlessConsul(new InProcessAgent(ClientConfig.load(config), serviceId -> own));
  }

  private static AgentlessConsul onDefaultNode(ClientConfig config, Duration sessionTtl) {
    return new AgentlessConsul(
        new InProcessAgent(
            config, serviceId -> DefaultNode.of(config, serviceId).sessionTtl(sessionTtl).build()));
  }

  /**
   * Removes the node from the catalog, and aborts all requests. Blocks for at most 5 s. The node is
   * also removed when the JVM exits.
   */
  @Override
  public void close() {
    agent.close();
  }
}
