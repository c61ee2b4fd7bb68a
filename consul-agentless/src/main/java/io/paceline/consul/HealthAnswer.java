package io.paceline.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.service.Check;
import io.paceline.service.HealthStatus;
import io.paceline.service.NodeEntry;
import io.paceline.service.ServiceEntry;
import io.paceline.service.ServiceInstance;
import io.paceline.service.TaggedAddress;
import io.paceline.service.Weights;
import io.paceline.service.internal.NodeChecks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The instances in a response of {@code /v1/health/service/:name}. Of a check, only what matters to
 * a caller is kept: not the output, which would make an entry differ at every run of the check, and
 * not the indexes.
 */
final class HealthAnswer {
  private static final Logger log = LoggerFactory.getLogger(HealthAnswer.class);

  /** More instances of one service than any DNS answer or load balancer takes. */
  static final int INSTANCES_MAX = 100_000;

  private HealthAnswer() {}

  static List<ServiceEntry> parse(JsonElement answer) throws ConsulException {
    if (!answer.isJsonArray() || answer.getAsJsonArray().size() > INSTANCES_MAX) {
      throw new ConsulException(Kind.BAD_RESPONSE, "not a list of service entries");
    }
    List<ServiceEntry> entries = new ArrayList<>();
    for (JsonElement element : answer.getAsJsonArray()) {
      try {
        entries.add(entry(Json.object(element)));
      } catch (IllegalArgumentException e) {
        // Consul validates little. One invalid instance must not hide the others.
        log.debug("ignoring an instance in Consul's catalog: {}", e.getMessage());
      }
    }
    return entries;
  }

  private static ServiceEntry entry(JsonObject element) {
    NodeEntry node = node(Json.object(element, "Node"));
    ServiceInstance.Builder instance = instance(Json.object(element, "Service"));
    return ServiceEntry.of(instance.node(node.name()).checks(checks(element)).build(), node);
  }

  /** Without its node and checks. */
  static ServiceInstance.Builder instance(JsonObject service) {
    ServiceInstance.Builder instance =
        ServiceInstance.builder(Json.text(service, "Service"))
            .id(Json.text(service, "ID"))
            .address(Json.text(service, "Address"))
            .port(Math.toIntExact(Math.min(Json.number(service, "Port", 0), Integer.MAX_VALUE)))
            .tags(Json.list(service, "Tags"))
            .taggedAddresses(taggedAddresses(Json.object(service, "TaggedAddresses")))
            .enableTagOverride(String.valueOf(service.get("EnableTagOverride")).equals("true"))
            .weights(weights(Json.object(service, "Weights")));
    ServiceMeta.read(Json.texts(service, "Meta"), instance);
    return instance;
  }

  static NodeEntry node(JsonObject node) {
    return NodeEntry.builder(
            Json.text(node, "Node"), Json.text(node, "Address"), Json.text(node, "Datacenter"))
        .id(Json.text(node, "ID"))
        .meta(Json.texts(node, "Meta"))
        .taggedAddresses(Json.texts(node, "TaggedAddresses"))
        .build();
  }

  private static Map<String, TaggedAddress> taggedAddresses(JsonObject json) {
    Map<String, TaggedAddress> addresses = new LinkedHashMap<>();
    for (String tag : json.keySet()) {
      JsonObject at = Json.object(json, tag);
      long port = Json.number(at, "Port", 0);
      if (port >= 0 && port <= 65_535) {
        addresses.put(tag, TaggedAddress.of(Json.text(at, "Address"), (int) port));
      }
    }
    return addresses;
  }

  /** Consul accepts any weight, so weights are clamped to the range of an SRV record. */
  private static Weights weights(JsonObject weights) {
    return Weights.of(weight(weights, "Passing"), weight(weights, "Warning"));
  }

  private static int weight(JsonObject weights, String key) {
    return (int) Math.max(0, Math.min(65_535, Json.number(weights, key, 1)));
  }

  private static List<Check> checks(JsonObject element) {
    List<Check> checks = new ArrayList<>();
    for (JsonElement check : Json.array(element, "Checks")) {
      checks.add(check(Json.object(check)));
    }
    return checks;
  }

  static Check check(JsonObject check) {
    Check read =
        Check.builder(Json.text(check, "CheckID"), status(Json.text(check, "Status")))
            .name(Json.text(check, "Name"))
            .type(Json.text(check, "Type"))
            .notes(Json.text(check, "Notes"))
            .build();
    return Json.text(check, "ServiceID").isEmpty() ? NodeChecks.mark(read) : read;
  }

  /** An unknown status counts as critical. */
  private static HealthStatus status(String text) {
    for (HealthStatus status : HealthStatus.values()) {
      if (status.text().equals(text)) {
        return status;
      }
    }
    return HealthStatus.CRITICAL;
  }
}
