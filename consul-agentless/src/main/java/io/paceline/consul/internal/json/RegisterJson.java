package io.paceline.consul.internal.json;

import static java.util.Objects.requireNonNullElse;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.NodeEntry;
import io.paceline.consul.internal.json.Unsupported.Feature;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code PUT /v1/catalog/register}: a node, at most one service, and the results of
 * their checks (Consul: {@code RegisterRequest}).
 *
 * @param skipNodeUpdate whether an existing node is left unchanged
 */
@Unsupported(
    feature = Feature.TENANCY,
    fields = {"Namespace", "Partition", "PeerName"})
// These fields only matter for Consul's service mesh and ACLs.
@Ignored({"Locality", "WriteRequest", "Token"})
public record RegisterJson(
    @SerializedName("ID") @Nullable String id,
    String node,
    String address,
    @Nullable String datacenter,
    @Nullable Map<String, String> taggedAddresses,
    @Nullable Map<String, String> nodeMeta,
    @Nullable ServiceJson service,
    @Nullable CheckJson check,
    List<CheckJson> checks,
    boolean skipNodeUpdate) {

  /**
   * Converts this request's node to a catalog entry. {@code name} is the node name as spelled in
   * the catalog.
   */
  public NodeEntry toEntry(String name, String ownDatacenter) {
    return NodeEntry.builder(name, address, ownDatacenter)
        .id(requireNonNullElse(id, ""))
        .meta(requireNonNullElse(nodeMeta, Map.of()))
        .taggedAddresses(requireNonNullElse(taggedAddresses, Map.of()))
        .build();
  }

  /** Returns the {@code Check} field, if set, followed by the elements of {@code Checks}. */
  public List<CheckJson> allChecks() {
    return Stream.concat(Stream.ofNullable(check), checks.stream()).toList();
  }
}
