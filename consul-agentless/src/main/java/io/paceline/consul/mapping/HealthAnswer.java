package io.paceline.consul.mapping;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.TaggedAddress;
import io.paceline.catalog.Weights;
import io.paceline.catalog.snapshot.NodeChecks;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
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
public final class HealthAnswer {
  private static final Logger log = LoggerFactory.getLogger(HealthAnswer.class);

  /** More instances of one service than any DNS answer or load balancer takes. */
  public static final int INSTANCES_MAX = 100_000;

  private HealthAnswer() {}

  public static List<ServiceEntry> parse(JsonElement answer) throws ConsulException {
    if (!answer.isJsonArray() || answer.getAsJsonArray().size() > INSTANCES_MAX) {
      throw new ConsulException(Kind.BAD_RESPONSE, "not a list of service entries");
    }
    List<ServiceEntry> entries = new ArrayList<>();
    for (JsonElement element : answer.getAsJsonArray()) {
      try {
        entries.add(entry(LenientJson.object(element)));
      } catch (IllegalArgumentException e) {
        // Consul validates little. One invalid instance must not hide the others.
        log.debug("ignoring an instance in Consul's catalog: {}", e.getMessage());
      }
    }
    return entries;
  }

  private static ServiceEntry entry(JsonObject element) {
    NodeEntry node = node(LenientJson.object(element, "Node"));
    ServiceInstance.Builder instance = instance(LenientJson.object(element, "Service"));
    return ServiceEntry.of(instance.node(node.name()).checks(checks(element)).build(), node);
  }

  /** Without its node and checks. */
  public static ServiceInstance.Builder instance(JsonObject service) {
    ServiceInstance.Builder instance =
        ServiceInstance.builder(LenientJson.text(service, "Service"))
            .id(LenientJson.text(service, "ID"))
            .address(LenientJson.text(service, "Address"))
            .port(
                Math.toIntExact(
                    Math.min(LenientJson.number(service, "Port", 0), Integer.MAX_VALUE)))
            .tags(LenientJson.list(service, "Tags"))
            .taggedAddresses(taggedAddresses(LenientJson.object(service, "TaggedAddresses")))
            .enableTagOverride(String.valueOf(service.get("EnableTagOverride")).equals("true"))
            .weights(weights(LenientJson.object(service, "Weights")));
    ServiceMeta.read(LenientJson.texts(service, "Meta"), instance);
    return instance;
  }

  public static NodeEntry node(JsonObject node) {
    return NodeEntry.builder(
            LenientJson.text(node, "Node"),
            LenientJson.text(node, "Address"),
            LenientJson.text(node, "Datacenter"))
        .id(LenientJson.text(node, "ID"))
        .meta(LenientJson.texts(node, "Meta"))
        .taggedAddresses(LenientJson.texts(node, "TaggedAddresses"))
        .build();
  }

  private static Map<String, TaggedAddress> taggedAddresses(JsonObject json) {
    Map<String, TaggedAddress> addresses = new LinkedHashMap<>();
    for (String tag : json.keySet()) {
      JsonObject at = LenientJson.object(json, tag);
      long port = LenientJson.number(at, "Port", 0);
      if (port >= 0 && port <= 65_535) {
        addresses.put(tag, TaggedAddress.of(LenientJson.text(at, "Address"), (int) port));
      }
    }
    return addresses;
  }

  /** Consul accepts any weight, so weights are clamped to the range of an SRV record. */
  private static Weights weights(JsonObject weights) {
    return Weights.of(weight(weights, "Passing"), weight(weights, "Warning"));
  }

  private static int weight(JsonObject weights, String key) {
    return (int) Math.max(0, Math.min(65_535, LenientJson.number(weights, key, 1)));
  }

  private static List<CheckReport> checks(JsonObject element) {
    List<CheckReport> checks = new ArrayList<>();
    for (JsonElement check : LenientJson.array(element, "Checks")) {
      checks.add(check(LenientJson.object(check)));
    }
    return checks;
  }

  public static CheckReport check(JsonObject check) {
    CheckReport read =
        CheckReport.builder(
                LenientJson.text(check, "CheckID"), status(LenientJson.text(check, "Status")))
            .name(LenientJson.text(check, "Name"))
            .type(LenientJson.text(check, "Type"))
            .notes(LenientJson.text(check, "Notes"))
            .build();
    return LenientJson.text(check, "ServiceID").isEmpty() ? NodeChecks.mark(read) : read;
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
