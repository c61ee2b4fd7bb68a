package io.paceline.catalog.snapshot;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import java.util.Map;
import java.util.Optional;

/**
 * Identifies a member's node in any catalog. In Consul, the node name differs from the member name.
 */
public final class MemberNode {
  /**
   * The name of the service that lists the members. In Consul, the same service lists the servers.
   */
  public static final String SERVICE = "consul";

  /**
   * The metadata that marks the instances of {@link #SERVICE}. A registered instance cannot have
   * this key and value.
   */
  public static final Map<String, String> SERVICE_META = Map.of(Origin.META, "member");

  /** The tag with which a member announces that it replicates the catalog. */
  public static final String PROTOCOL_TAG = "pl";

  private MemberNode() {}

  /** Returns whether a node is the member itself, or the node of its agentless registration. */
  public static boolean isOf(String member, NodeEntry node) {
    return node.name().equals(member) || registrant(node).filter(member::equals).isPresent();
  }

  /**
   * Returns the member that has registered this node in Consul, or empty if no member registered
   * it.
   */
  public static Optional<String> registrant(NodeEntry node) {
    return node.meta().containsKey("agentless")
        ? Optional.ofNullable(node.meta().get("member"))
        : Optional.empty();
  }

  /**
   * Verifies that an external node does not pose as a member's node.
   *
   * @throws IllegalArgumentException if its meta has a key reserved for member nodes
   */
  public static void requireNoRole(NodeEntry external) {
    if (isMember(external) || registrant(external).isPresent()) {
      throw new IllegalArgumentException(
          "the node meta \"%s\" and \"agentless\" are reserved for the nodes of members"
              .formatted(PROTOCOL_TAG));
    }
  }

  /** Returns whether the first node is a member, and the second is that member's node in Consul. */
  public static boolean isRegisteredAs(NodeEntry member, NodeEntry inConsul) {
    return isMember(member)
        && registrant(inConsul).filter(member.name()::equals).isPresent()
        && member.address().equals(inConsul.address());
  }

  /**
   * Returns whether the instance stands for a member. Paceline's own lists of all services omit
   * such instances.
   */
  public static boolean isDerived(ServiceEntry entry) {
    return entry.instance().service().equals(SERVICE)
        && entry.instance().meta().equals(SERVICE_META);
  }

  /**
   * Returns whether a node stands for a Paceline member. The metadata of such a node holds the
   * member's tags.
   */
  public static boolean isMember(NodeEntry node) {
    return node.meta().containsKey(PROTOCOL_TAG);
  }
}
