package io.paceline.consul.internal.register;

import io.paceline.common.internal.validation.Names;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.driver.DriverFuture;
import io.paceline.consul.internal.json.PoolMemberJson;
import io.paceline.consul.internal.message.ConsulRequest;
import io.paceline.consul.internal.message.ConsulResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The gossip pool of Consul's own agents. Every minute, the leader makes the node of each name in
 * it match that agent's status, even if the agent has left. No other process can keep such a node.
 * Confined to the driver thread.
 */
final class LanPool {
  private static final ConsulRequest MEMBERS =
      ConsulRequest.get(Duration.ofSeconds(3), "agent", "members");

  private final FailoverClient servers;

  LanPool(FailoverClient servers) {
    this.servers = servers;
  }

  /**
   * Returns the agent with this name if any server that answers lists it, and fails if none
   * answers. One server is not enough: each may become the leader, and a restarted one has
   * forgotten the agents that have left.
   */
  DriverFuture<Optional<PoolMemberJson>> find(String name) {
    return servers
        .send(MEMBERS.withDeadline(servers.requestDeadline()))
        .map(first -> findIn(first, name))
        .then(listed -> listed.isPresent() ? DriverFuture.of(listed) : askEveryServer(name));
  }

  /** Asks them at the same time, so that hung servers cost only one timeout. */
  private DriverFuture<Optional<PoolMemberJson>> askEveryServer(String name) {
    List<DriverFuture<Optional<PoolMemberJson>>> answers =
        servers.addresses().stream()
            .map(
                server ->
                    servers
                        .sendTo(server, MEMBERS)
                        .map(response -> findIn(response, name))
                        .recover(_ -> DriverFuture.of(Optional.empty())))
            .toList();
    DriverFuture<Optional<PoolMemberJson>> found = DriverFuture.of(Optional.empty());
    for (DriverFuture<Optional<PoolMemberJson>> answer : answers) {
      found = found.then(listed -> listed.isPresent() ? DriverFuture.of(listed) : answer);
    }
    return found.whenEnded(() -> answers.forEach(DriverFuture::cancel));
  }

  private static Optional<PoolMemberJson> findIn(ConsulResponse members, String name)
      throws ConsulException {
    return members.asList(PoolMemberJson.class).stream()
        .filter(agent -> Names.equal(agent.name(), name))
        .findFirst();
  }
}
