package io.paceline.catalog.snapshot;

import io.paceline.catalog.NodeEntry;

/** Recognizes a member's node in any catalog. In Consul's, it has another name than the member. */
public final class MemberNode {
  private MemberNode() {}

  /** Whether a node is the member itself, or the node of its agentless registration. */
  public static boolean isOf(String member, NodeEntry node) {
    return node.name().equals(member)
        || (node.meta().containsKey("agentless") && member.equals(node.meta().get("member")));
  }
}
