package io.paceline.http.registration;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.json.CheckDefinitionJson;
import io.paceline.http.json.JsonInput;
import io.paceline.http.routing.HttpProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses the body of {@code PUT /v1/catalog/register}: a node, at most one service, and their check
 * results. Field names are case-insensitive.
 */
final class CatalogRegistration {
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /**
   * The last result of a check that runs elsewhere.
   *
   * @param serviceId empty for a check of the node
   */
  record Result(String serviceId, CheckReport check) {
    boolean isOfNode() {
      return serviceId.isEmpty();
    }

    /** Adds the check to the record of its service, which must be on this node. */
    void writeTo(RegistryDraft draft, String recordId, String node) {
      if (draft
          .service(recordId)
          .filter(service -> service.instance().node().equals(Optional.of(node)))
          .isEmpty()) {
        throw new HttpProblem(500, "failed inserting check: Missing service registration");
      }
      draft.update(recordId, old -> old.toBuilder().putCheck(check).build());
    }
  }

  private String node = "";
  private String nodeId = "";
  private String address = "";
  private String datacenter = "";
  private Map<String, String> taggedAddresses = Map.of();
  private Map<String, String> nodeMeta = Map.of();
  private boolean skipNodeUpdate;
  private Optional<ServiceInstance> service = Optional.empty();
  private final List<Result> results = new ArrayList<>();

  private CatalogRegistration() {}

  static CatalogRegistration read(Bytes body) {
    CatalogRegistration registration = new CatalogRegistration();
    for (Map.Entry<String, JsonElement> field : JsonInput.object(body).entrySet()) {
      if (!field.getValue().isJsonNull()) {
        registration.set(field.getKey(), field.getValue());
      }
    }
    return registration;
  }

  private void set(String field, JsonElement value) {
    switch (field.toLowerCase(Locale.ROOT)) {
      case "node" -> node = JsonInput.string(field, value);
      case "address" -> address = JsonInput.string(field, value);
      case "datacenter" -> datacenter = JsonInput.string(field, value);
      case "taggedaddresses" -> taggedAddresses = JsonInput.strings(field, value);
      case "nodemeta" -> nodeMeta = JsonInput.strings(field, value);
      case "skipnodeupdate" -> skipNodeUpdate = JsonInput.bool(field, value);
      case "service" -> service = Optional.of(service(JsonInput.object(field, value)));
      case "check" -> results.add(result(JsonInput.object(field, value)));
      case "checks" ->
          JsonInput.array(field, value)
              .forEach(check -> results.add(result(JsonInput.object(field, check))));
      case "id" -> nodeId = uuid(JsonInput.string(field, value));
      case "locality" -> {} // only the mesh reads it
      case "writerequest", "token" -> {} // there are no ACLs
      case "namespace", "partition", "peername" -> UnsupportedField.TENANCY.reject(field, value);
      default -> throw JsonInput.unknownField(field);
    }
  }

  /** Translates a service as the catalog shows it into one as the agent registers it. */
  private static ServiceInstance service(JsonObject json) {
    JsonObject service = new JsonObject();
    for (Map.Entry<String, JsonElement> field : json.entrySet()) {
      String key = field.getKey();
      JsonElement value = field.getValue();
      switch (value.isJsonNull() ? "" : key.toLowerCase(Locale.ROOT)) {
        case "service" -> service.add("Name", value);
        case "weights", "proxy", "connect" -> {
          if (!JsonInput.isZero(value)) {
            service.add(key, value);
          }
        }
        case "peername" -> UnsupportedField.TENANCY.reject(key, value);
        case "check", "checks" -> throw JsonInput.unknownField(key);
        case "", "createindex", "modifyindex", "contenthash", "datacenter" -> {} // read-only
        default -> service.add(key, value);
      }
    }
    return RegistrationJson.read(service, CheckTargets.THIS_HOST).instance();
  }

  private static String uuid(String id) {
    if (!id.isEmpty() && !UUID.matcher(id).matches()) {
      throw new HttpProblem(500, "Bad node ID: not a UUID"); // Consul's status
    }
    return id;
  }

  private static Result result(JsonObject json) {
    String id = "";
    String name = "";
    String notes = "";
    String output = "";
    String serviceId = "";
    String status = "";
    String definition = "";
    for (Map.Entry<String, JsonElement> field : json.entrySet()) {
      String key = field.getKey();
      JsonElement value = field.getValue();
      switch (value.isJsonNull() ? "" : key.toLowerCase(Locale.ROOT)) {
        case "checkid" -> id = JsonInput.string(key, value);
        case "name" -> name = JsonInput.string(key, value);
        case "notes" -> notes = JsonInput.string(key, value);
        case "output" -> output = JsonInput.string(key, value);
        case "serviceid" -> serviceId = JsonInput.string(key, value);
        case "status" -> status = JsonInput.string(key, value);
        case "namespace", "partition", "peername" -> UnsupportedField.TENANCY.reject(key, value);
        case "", "node", "servicename", "servicetags", "createindex", "modifyindex" -> {} // derived
        case "definition" -> definition = CheckDefinitionJson.read(JsonInput.object(key, value));
        // As in Consul, no agent runs a check that is registered in the catalog.
        case "type", "interval", "timeout", "exposedport" -> {}
        default -> throw JsonInput.unknownField(key);
      }
    }
    if (id.isEmpty() && name.isEmpty()) {
      throw new HttpProblem(400, "Missing check name");
    }
    HealthStatus health = status.isEmpty() ? HealthStatus.CRITICAL : CheckJson.status(status);
    return new Result(
        serviceId,
        CheckReport.builder(id.isEmpty() ? name : id, health)
            .name(name)
            .notes(notes)
            .output(output)
            .definition(definition)
            .build());
  }

  /** Empty if it names none. */
  String node() {
    return node;
  }

  /** Empty for the agent's own. */
  String datacenter() {
    return datacenter;
  }

  /** The node as it is described here, under the catalog's spelling of its name. */
  NodeEntry nodeEntry(String name, String ownDatacenter) {
    if (address.isEmpty()) {
      throw new HttpProblem(500, "Must provide address if SkipNodeUpdate is not set");
    }
    return NodeEntry.builder(name, address, ownDatacenter)
        .id(nodeId)
        .meta(nodeMeta)
        .taggedAddresses(taggedAddresses)
        .build();
  }

  /** Whether an existing node is left unchanged. */
  boolean skipsNodeUpdate() {
    return skipNodeUpdate;
  }

  Optional<ServiceInstance> service() {
    return service;
  }

  List<Result> results() {
    return results;
  }
}
