package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;
import java.util.List;
import java.util.Map;

/**
 * One entry of {@code /v1/internal/ui/nodes} (Consul: {@code NodeInfo}).
 *
 * @param peerName the Consul cluster that the node was imported from, or empty
 */
public record NodeInfoJson(
    @SerializedName("ID") String id,
    String node,
    String address,
    Map<String, String> taggedAddresses,
    Map<String, String> meta,
    String peerName,
    List<ServiceJson> services,
    List<CheckJson> checks) {
  /** Returns the node alone. The endpoint does not name the datacenter. */
  public NodeJson in(String datacenter) {
    return new NodeJson(id, node, address, datacenter, taggedAddresses, meta, 0, 0);
  }
}
