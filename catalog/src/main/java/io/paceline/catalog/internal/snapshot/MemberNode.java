package io.paceline.catalog.internal.snapshot;

import io.paceline.catalog.NodeEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Utilities for matching cluster members to catalog nodes. Comparing names is not enough, because a
 * member's node has a different name in Consul.
 */
public final class MemberNode {
  /**
   * The name of the service that lists the members. In Consul, the same service lists the servers.
   */
  public static final String SERVICE = "consul";

  /**
   * The metadata that identifies instances of {@link #SERVICE}. It is reserved and cannot be set on
   * a registered instance.
   */
  public static final Map<String, String> SERVICE_META = Map.of(Origin.META, "member");

  /** The tag a member sets to advertise that it replicates the catalog. */
  public static final String PROTOCOL_TAG = "pl";

  /** The metadata keys that a member adds to its node in Consul. */
  public static final List<String> REGISTRANT_KEYS =
      List.of("agentless", "member", "gossip", "generation", "incarnation", "consul-version");

  private MemberNode() {}

  /**
   * Returns whether the node represents the given member, either directly or through its agentless
   * Consul registration.
   */
  public static boolean isOf(String member, NodeEntry node) {
    return node.name().equals(member) || registrant(node).filter(member::equals).isPresent();
  }

  /** Returns the one name that operators see for a member and its node in Consul: the member's. */
  public static String hostName(NodeEntry node) {
    return registrant(node).orElse(node.name());
  }

  /** Returns the name of the member that registered this node in Consul, if any. */
  public static Optional<String> registrant(NodeEntry node) {
    return node.meta().containsKey("agentless")
        ? Optional.ofNullable(node.meta().get("member"))
        : Optional.empty();
  }

  /**
   * Verifies that an external node does not impersonate a member.
   *
   * @throws IllegalArgumentException if its metadata contains a key reserved for member nodes
   */
  public static void requireNoRole(NodeEntry external) {
    if (isMember(external) || registrant(external).isPresent()) {
      throw new IllegalArgumentException(
          "the node meta \"%s\" and \"agentless\" are reserved for the nodes of members"
              .formatted(PROTOCOL_TAG));
    }
  }

  /** Returns a node's metadata without the keys that Paceline adds, in gossip or in Consul. */
  public static Map<String, String> userMeta(NodeEntry node) {
    Map<String, String> meta = new LinkedHashMap<>(node.meta());
    meta.keySet().removeIf(key -> key.equals(PROTOCOL_TAG) || key.startsWith(PROTOCOL_TAG + "_"));
    if (registrant(node).isPresent()) {
      REGISTRANT_KEYS.forEach(meta::remove);
    }
    return meta;
  }

  /**
   * Returns whether a node represents a Paceline member. Member nodes carry the member's tags as
   * metadata.
   */
  public static boolean isMember(NodeEntry node) {
    return node.meta().containsKey(PROTOCOL_TAG);
  }
}
