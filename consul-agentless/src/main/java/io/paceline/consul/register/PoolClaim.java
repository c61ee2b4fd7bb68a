package io.paceline.consul.register;

import io.paceline.common.validation.DisplayText;
import io.paceline.common.validation.Names;
import io.paceline.consul.client.Pending;
import io.paceline.consul.client.Pending.Done;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.json.NodeJson;
import io.paceline.consul.json.PoolMemberJson;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.util.List;
import java.util.Set;

/**
 * Claims the catalog node for a member of Consul's LAN pool.
 *
 * <p>A process that replaces a Consul agent has the same node name, node ID and IP address, so the
 * two look identical in the catalog. Ownership is therefore checked against the servers' member
 * list, where each name maps to a single gossip address for as long as its owner is alive.
 */
final class PoolClaim {
  /** The status code of an alive member (Serf: {@code StatusAlive}). */
  private static final int ALIVE = 1;

  private final OwnNode node;
  private final int gossipPort;

  PoolClaim(OwnNode node, int gossipPort) {
    this.node = node;
    this.gossipPort = gossipPort;
  }

  /**
   * Verifies that the node is ours and returns its service IDs. Creates the node if it is missing,
   * because the leader can take up to a minute to do so if it missed the join.
   */
  Pending<Set<String>> claim(NodeWriter writer) {
    return requireName(writer)
        .then(done -> writer.readNode(ReadConsistency.CONSISTENT))
        .then(
            stored -> {
              NodeJson found = stored.node();
              node.setDescribed(node.matches(found, 0));
              return (found.id().isEmpty() ? create(writer, found) : Pending.done())
                  .map(done -> stored.services().keySet());
            });
  }

  /**
   * Creates the node. If the token lacks the {@code node:write} permission, creation is left to the
   * leader.
   */
  private Pending<Done> create(NodeWriter writer, NodeJson missing) {
    return writer
        .writePoolNode(missing)
        .recover(e -> Pending.failed(ServerGroup.isRefusal(e) ? notJoined() : e));
  }

  /**
   * Fails unless this process is the only alive member that the servers list under the node's name.
   */
  Pending<Done> requireName(NodeWriter reader) {
    return reader.readMembers().map(response -> requireName(response.asList(PoolMemberJson.class)));
  }

  private Done requireName(List<PoolMemberJson> members) throws ConsulException {
    List<PoolMemberJson> owners =
        members.stream()
            .filter(member -> member.status() == ALIVE && Names.equal(member.name(), node.name()))
            .toList();
    if (owners.isEmpty()) {
      throw notJoined();
    }
    for (PoolMemberJson owner : owners) {
      if (!owner.addr().equals(node.catalogAddress()) || owner.port() != gossipPort) {
        throw new ConsulException(
            Kind.DENIED,
            "node %s belongs to the agent that gossips at %s, port %s; not changing it"
                .formatted(node.name(), DisplayText.excerpt(owner.addr()), owner.port()));
      }
    }
    return Done.DONE;
  }

  private ConsulException notJoined() {
    return new ConsulException(
        Kind.NOT_FOUND,
        "the Consul servers have not yet seen node "
            + node.name()
            + " join their LAN pool, or the token may not read that node");
  }
}
