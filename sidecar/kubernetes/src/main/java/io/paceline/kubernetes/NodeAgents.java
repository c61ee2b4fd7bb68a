package io.paceline.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.common.internal.hash.RendezvousRank;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Uses the member list to determine which agent is responsible for each Kubernetes node. Normally
 * this is the node's own agent. If that agent is not serving the node, a <i>stand-in</i> is chosen
 * from the serving agents by rendezvous hashing (Thaler and Ravishankar, 1998), so all members
 * agree without coordination. If no agent is serving at all, the API server is assumed to be
 * unavailable, and only unresponsive agents get a stand-in.
 *
 * <p>Each agent advertises the tag {@code pl_pods=CLUSTER:NODE:SERVED}. {@code SERVED} lists the
 * nodes that the agent serves, meaning that it has registered their pods and keeps them up to date.
 * The names are hashed to save tag space.
 */
final class NodeAgents {
  static final String TAG = "pl_pods";

  private record Agent(Member member, String node, String served) {
    boolean responds() {
      return member.status() == MemberStatus.ALIVE && !member.suspect() && !member.crashed();
    }

    boolean serves(String someNode) {
      return responds() && served.contains(digest(someNode));
    }
  }

  private final Map<String, Agent> serving = new HashMap<>();
  private final List<Agent> away = new ArrayList<>();

  /** The nodes whose agents are eligible to be stand-ins. */
  private final Set<String> candidates;

  NodeAgents(String cluster, List<Member> members) {
    for (Member member : members) {
      String[] tag = member.tags().getOrDefault(TAG, "").split(":", -1);
      if (tag.length == 3
          && tag[0].equals(cluster)
          && PodsConfig.isNodeName(tag[1])
          && member.status() != MemberStatus.LEFT) {
        Agent agent = new Agent(member, tag[1], tag[2]);
        if (agent.serves(agent.node)) {
          serving.put(agent.node, agent);
        } else {
          away.add(agent);
        }
      }
    }
    away.removeIf(agent -> serving.containsKey(agent.node));
    candidates =
        serving.isEmpty()
            ? away.stream().filter(Agent::responds).map(Agent::node).collect(Collectors.toSet())
            : serving.keySet();
  }

  static String tag(String cluster, String node, Collection<String> served) {
    String digests =
        served.stream().map(NodeAgents::digest).sorted().collect(Collectors.joining(","));
    return cluster + ":" + node + ":" + digests;
  }

  /** Returns a stable hash of the text as eight hexadecimal digits. */
  static String digest(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().substring(0, 8);
  }

  /** Returns the nodes that the agent on {@code node} should stand in for. */
  List<String> assignedTo(String node) {
    return away.stream()
        .map(Agent::node)
        .distinct()
        .filter(other -> !candidates.contains(other) && isStandIn(node, other))
        .toList();
  }

  /**
   * Chooses a node to drop when a stand-in is at its node limit and another node is waiting. To
   * prevent flapping, only a dead node is dropped, and only if the waiting node's agent has not
   * failed.
   *
   * @param silent the stand-in's nodes with an unresponsive kubelet
   */
  Optional<String> displacedBy(String waiting, List<String> silent) {
    return failedOn(waiting).isEmpty()
        ? silent.stream().filter(node -> !failedOn(node).isEmpty()).findFirst()
        : Optional.empty();
  }

  /** Returns whether another agent is responsible for a node and is already serving it. */
  boolean isHandedOver(String node, String thisNode) {
    return responsibleFor(node).filter(a -> !a.node.equals(thisNode) && a.serves(node)).isPresent();
  }

  /** Returns whether an agent on another node is available to stand in for the given node. */
  boolean hasPeerOf(String node) {
    return serving.keySet().stream().anyMatch(other -> !other.equals(node));
  }

  /** Returns whether the node has an agent that has not left the cluster. */
  boolean contains(String node) {
    return serving.containsKey(node) || away.stream().anyMatch(agent -> agent.node.equals(node));
  }

  /** Returns the member names of any suspect agents on the node. */
  Set<String> suspectOn(String node) {
    return away.stream()
        .filter(agent -> agent.node.equals(node) && agent.member.suspect())
        .map(agent -> agent.member.name())
        .collect(Collectors.toSet());
  }

  /** Returns the member names of any failed agents on the node. */
  List<String> failedOn(String node) {
    return away.stream()
        .filter(agent -> agent.node.equals(node) && agent.member.status() == MemberStatus.FAILED)
        .map(agent -> agent.member.name())
        .toList();
  }

  private Optional<Agent> responsibleFor(String node) {
    return Optional.ofNullable(serving.get(node))
        .or(() -> serving.values().stream().filter(a -> isStandIn(a.node, node)).findAny());
  }

  private boolean isStandIn(String candidate, String node) {
    return candidates.contains(candidate)
        && RendezvousRank.isAmongFirst(1, candidate, node, candidates);
  }
}
