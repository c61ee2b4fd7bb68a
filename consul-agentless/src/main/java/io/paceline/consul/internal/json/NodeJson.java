package io.paceline.consul.internal.json;

import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.common.internal.validation.Hosts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A catalog node (Consul: {@code Node}). */
public record NodeJson(
    @SerializedName("ID") String id,
    String node,
    String address,
    String datacenter,
    @JsonAdapter(NullIfEmpty.class) Map<String, String> taggedAddresses,
    @JsonAdapter(NullIfEmpty.class) Map<String, String> meta,
    long createIndex,
    long modifyIndex) {

  /** Returns the HTTP API representation of the node. */
  public static NodeJson of(NodeEntry node) {
    return new NodeJson(
        node.id().orElse(""),
        node.name(),
        node.address(),
        node.dc(),
        taggedAddresses(node),
        node.meta(),
        0,
        0);
  }

  /**
   * Returns a node's tagged addresses. For a Paceline member, the LAN and WAN addresses default to
   * the node address, as they do for a Consul agent.
   */
  public static Map<String, String> taggedAddresses(NodeEntry node) {
    if (!node.taggedAddresses().isEmpty() || !MemberNode.isMember(node)) {
      return node.taggedAddresses();
    }
    return taggedAddresses(node.address(), Map.of());
  }

  /** Adds the default tagged addresses to the configured ones, as a Consul agent does. */
  public static Map<String, String> taggedAddresses(
      String address, Map<String, String> configured) {
    Map<String, String> addresses = new TreeMap<>(configured);
    for (String network : List.of("lan", "wan")) {
      String tagged = addresses.computeIfAbsent(network, _ -> address);
      String family = AddressFamily.of(tagged);
      if (!family.isEmpty()) {
        addresses.putIfAbsent(network + "_" + family, tagged);
      }
    }
    return addresses;
  }

  /**
   * Converts a node from a server response. Consul accepts any text as an address. Invalid
   * addresses are left out, so that they do not hide instances that have an address of their own.
   */
  public NodeEntry toEntry() {
    Map<String, String> usable = new LinkedHashMap<>(taggedAddresses);
    usable.values().removeIf(host -> !Hosts.isValid(host));
    return NodeEntry.builder(node, Hosts.isValid(address) ? address : "", datacenter)
        .id(id)
        .meta(meta)
        .taggedAddresses(usable)
        .build();
  }
}
