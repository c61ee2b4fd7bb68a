package io.paceline.consul.json;

import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.snapshot.MemberNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A node of the catalog (Consul: {@code Node}). */
public record NodeJson(
    @SerializedName("ID") String id,
    String node,
    String address,
    String datacenter,
    @JsonAdapter(NullIfEmpty.class) Map<String, String> taggedAddresses,
    @JsonAdapter(NullIfEmpty.class) Map<String, String> meta,
    long createIndex,
    long modifyIndex) {

  /** Returns the node as the HTTP API shows it. */
  public static NodeJson of(NodeEntry node) {
    return new NodeJson(
        node.id().orElse(""),
        node.name(),
        node.address(),
        node.datacenter(),
        taggedAddresses(node),
        node.meta(),
        0,
        0);
  }

  /**
   * Returns a node's tagged addresses. As with a Consul agent, the address of a Paceline member is
   * its LAN and WAN address.
   */
  public static Map<String, String> taggedAddresses(NodeEntry node) {
    if (!node.taggedAddresses().isEmpty() || !MemberNode.isMember(node)) {
      return node.taggedAddresses();
    }
    String family = AddressFamily.of(node.address());
    Map<String, String> addresses = new LinkedHashMap<>();
    for (String tag : List.of("lan", "lan_" + family, "wan", "wan_" + family)) {
      addresses.put(tag, node.address());
    }
    return addresses;
  }

  /**
   * Returns the node of a response.
   *
   * @throws IllegalArgumentException if the catalog's model rejects it
   */
  public NodeEntry toEntry() {
    return NodeEntry.builder(node, address, datacenter)
        .id(id)
        .meta(meta)
        .taggedAddresses(taggedAddresses)
        .build();
  }
}
