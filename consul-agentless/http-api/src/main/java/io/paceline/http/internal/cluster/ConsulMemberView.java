package io.paceline.http.internal.cluster;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.consul.internal.message.ConsulVersion;
import io.paceline.gossip.cluster.Member;
import io.paceline.http.internal.local.LocalAgent;
import java.util.Map;
import java.util.TreeMap;

/**
 * Presents Paceline members as Consul agents by adding the role, version and datacenter tags that
 * Consul clients expect. These tags are not gossiped. Thread-safe.
 */
public final class ConsulMemberView {
  private final LocalAgent agent;
  private final boolean server;

  /**
   * Creates a view of the members known to the given agent.
   *
   * @param server true if the members store the catalog themselves instead of using Consul servers
   */
  public ConsulMemberView(LocalAgent agent, boolean server) {
    this.agent = agent;
    this.server = server;
  }

  boolean isServer() {
    return server;
  }

  /**
   * Converts a member to JSON and adds any missing Consul tags. Plain Serf members get no extra
   * tags, because they serve no HTTP API.
   */
  MemberJson toJson(Member member) {
    if (!member.tags().containsKey(MemberNode.PROTOCOL_TAG)) {
      return MemberJson.of(member);
    }
    String datacenter =
        agent.ownedNodes().node(member.name()).map(NodeEntry::dc).orElse(agent.datacenter());
    Map<String, String> tags = new TreeMap<>(member.tags());
    tags.putIfAbsent("role", server ? "consul" : "node");
    tags.putIfAbsent("dc", datacenter);
    tags.putIfAbsent("build", ConsulVersion.REPORTED + ":"); // the format is VERSION:REVISION
    tags.putIfAbsent("segment", "");
    return MemberJson.of(member.toBuilder().tags(tags).build());
  }
}
