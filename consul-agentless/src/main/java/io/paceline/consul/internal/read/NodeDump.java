package io.paceline.consul.internal.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.common.internal.validation.Names;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.JsonText;
import io.paceline.consul.internal.json.NodeJson;
import io.paceline.consul.internal.json.ServiceJson;
import io.paceline.consul.internal.mapping.HealthResponse;
import io.paceline.consul.internal.mapping.ServiceMeta;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A streaming decoder for a {@code /v1/internal/ui/nodes} response, which lists every node with its
 * services and checks. Not thread-safe.
 */
final class NodeDump {
  private static final Logger log = LoggerFactory.getLogger(NodeDump.class);

  private final String datacenter;
  private final Map<ServiceEntry, ServiceEntry> known = new HashMap<>();
  private final List<ServiceEntry> entries = new ArrayList<>();
  private final List<NodeEntry> nodes = new ArrayList<>();

  /**
   * Creates a decoder that reuses unchanged entries from the previous response, to avoid keeping
   * two copies of the catalog in memory.
   */
  NodeDump(String datacenter, List<ServiceEntry> previous) {
    this.datacenter = datacenter;
    previous.forEach(entry -> known.put(entry, entry));
  }

  List<ServiceEntry> entries() {
    return entries;
  }

  /**
   * Returns all nodes. Node checks are attached to the node's instances, or to the node itself if
   * it has no instances.
   */
  List<NodeEntry> nodes() {
    return nodes;
  }

  void read(InputStream body) throws IOException {
    JsonReader in = JsonText.reader(new InputStreamReader(body, UTF_8));
    in.beginArray();
    while (in.hasNext()) {
      Node node = new Node();
      node.read(in);
      node.addEntries();
      if (Math.max(entries.size(), nodes.size()) > HealthResponse.INSTANCES_MAX) {
        throw new IOException("more than " + HealthResponse.INSTANCES_MAX + " instances or nodes");
      }
    }
    in.endArray();
    if (in.peek() != JsonToken.END_DOCUMENT) {
      throw new IOException("data after the list of nodes");
    }
  }

  private static <T extends Record> void each(JsonReader in, Class<T> type, Consumer<T> action)
      throws IOException {
    if (in.peek() != JsonToken.BEGIN_ARRAY) {
      in.skipValue();
      return;
    }
    in.beginArray();
    while (in.hasNext()) {
      action.accept(ConsulJson.readResponse(in, type));
    }
    in.endArray();
  }

  /**
   * Runs a decoding step and ignores invalid data, so that one bad instance does not fail the whole
   * response.
   */
  private static void skipIfInvalid(Runnable decoding) {
    try {
      decoding.run();
    } catch (IllegalArgumentException e) {
      log.debug("ignoring an instance in Consul's catalog: {}", e.getMessage());
    }
  }

  /** Accumulates one node's fields, services and checks, which may appear in any order. */
  private final class Node {
    private final JsonObject fields = new JsonObject();
    private final Map<String, ServiceInstance.Builder> instances = new LinkedHashMap<>();

    /**
     * The checks, keyed by lower-case service ID. Node checks are stored under the empty string.
     */
    private final Map<String, List<CheckReport>> checks = new HashMap<>();

    private final Set<String> withInvalidCheck = new HashSet<>();

    /** Whether the node was imported from a peered Consul cluster. */
    private boolean imported;

    void read(JsonReader in) throws IOException {
      fields.addProperty("Datacenter", datacenter);
      in.beginObject();
      while (in.hasNext()) {
        String field = in.nextName();
        switch (field) {
          case "Services" -> each(in, ServiceJson.class, this::onService);
          case "Checks" -> each(in, CheckJson.class, this::onCheck);
          case "PeerName" ->
              imported =
                  JsonText.read(in) instanceof JsonPrimitive peer && !peer.getAsString().isEmpty();
          default -> fields.add(field, JsonText.read(in));
        }
      }
      in.endObject();
    }

    private void onService(ServiceJson service) {
      skipIfInvalid(
          () -> instances.put(Names.lowerCase(service.id()), ServiceMeta.toInstance(service)));
    }

    private void onCheck(CheckJson check) {
      String id = Names.lowerCase(check.serviceId());
      try {
        checks.computeIfAbsent(id, absent -> new ArrayList<>()).add(check.toReport());
      } catch (IllegalArgumentException e) {
        // Drop the whole instance, because it might look healthy without this check.
        withInvalidCheck.add(id);
      }
    }

    void addEntries() {
      if (imported) {
        return;
      }
      skipIfInvalid(
          () -> {
            NodeEntry node = ConsulJson.readResponse(fields, NodeJson.class).toEntry();
            List<CheckReport> own =
                checks.getOrDefault("", List.of()).stream().map(NodeChecks::unmark).toList();
            nodes.add(instances.isEmpty() ? node.toBuilder().checks(own).build() : node);
            instances.forEach((id, instance) -> skipIfInvalid(() -> add(node, id, instance)));
          });
    }

    private void add(NodeEntry node, String id, ServiceInstance.Builder instance) {
      if (withInvalidCheck.contains(id) || withInvalidCheck.contains("")) {
        throw new IllegalArgumentException("a check is invalid");
      }
      List<CheckReport> all = new ArrayList<>(checks.getOrDefault("", List.of()));
      all.addAll(checks.getOrDefault(id, List.of()));
      ServiceEntry entry = HealthResponse.entry(instance, all, node);
      entries.add(known.getOrDefault(entry, entry));
    }
  }
}
