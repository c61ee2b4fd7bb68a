package io.paceline.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.common.hash.RendezvousRank;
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
 * Determines from the member list which agent is responsible for each Kubernetes node. Normally
 * that is the node's own agent. If that agent is not serving the node, a <i>stand-in</i> is chosen
 * from the serving agents by rendezvous hashing (Thaler and Ravishankar, 1998), so all members
 * agree without coordination. If no agent is serving, the API server is unavailable. In that case,
 * responsive agents stand in only for unresponsive ones.
 *
 * <p>Each agent has the tag {@code pl_pods=CLUSTER:NODE:SERVED}. {@code SERVED} lists the nodes
 * whose pods the agent has registered and keeps current. Tag space is limited, so the names are
 * hashed.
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

  /** The nodes whose agents may stand in. */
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

  /** Returns the nodes for which the agent of {@code node} is the stand-in. */
  List<String> assignedTo(String node) {
    return away.stream()
        .map(Agent::node)
        .distinct()
        .filter(other -> !candidates.contains(other) && isStandIn(node, other))
        .toList();
  }

  /**
   * Returns the node that a stand-in at its limit should drop in favor of a waiting node. To
   * prevent flapping, only a dead node is dropped, and only for a node whose agent has not failed.
   *
   * @param silent the stand-in's nodes whose kubelets do not respond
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

  /** Returns whether an agent of another node could stand in. */
  boolean hasPeerOf(String node) {
    return serving.keySet().stream().anyMatch(other -> !other.equals(node));
  }

  /** Returns whether the node has an agent that has not left. */
  boolean contains(String node) {
    return serving.containsKey(node) || away.stream().anyMatch(agent -> agent.node.equals(node));
  }

  /** Returns the names of the node's agents that are suspect. */
  Set<String> suspectOn(String node) {
    return away.stream()
        .filter(agent -> agent.node.equals(node) && agent.member.suspect())
        .map(agent -> agent.member.name())
        .collect(Collectors.toSet());
  }

  /** Returns the names of the node's agents that were declared dead. */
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
