package io.paceline.consul.internal.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.common.internal.validation.Names;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.NodeInfoJson;
import io.paceline.consul.internal.json.ServiceJson;
import io.paceline.consul.internal.mapping.HealthResponse;
import io.paceline.consul.internal.mapping.ServiceMeta;
import io.paceline.consul.internal.message.ConsulResponse;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A decoder for a {@code /v1/internal/ui/nodes} response, which lists every node with its services
 * and checks. Not thread-safe.
 */
final class NodeDump {
  private static final Logger log = LoggerFactory.getLogger(NodeDump.class);

  /** The endpoint's path after {@code /v1}. */
  static final List<String> PATH = List.of("internal", "ui", "nodes");

  private final String datacenter;
  private final Map<ServiceEntry, ServiceEntry> known = new HashMap<>();
  private final List<ServiceEntry> entries = new ArrayList<>();
  private final List<NodeEntry> nodes = new ArrayList<>();

  private NodeDump(String datacenter, List<ServiceEntry> previous) {
    this.datacenter = datacenter;
    previous.forEach(entry -> known.put(entry, entry));
  }

  /**
   * Decodes a response. It reuses unchanged entries from the previous one, to avoid keeping two
   * copies of the catalog in memory.
   */
  static NodeDump of(ConsulResponse response, String datacenter, List<ServiceEntry> previous)
      throws ConsulException {
    NodeDump dump = new NodeDump(datacenter, previous);
    try (Reader body = new InputStreamReader(response.open(), UTF_8)) {
      HealthResponse.forEach(body, NodeInfoJson.class, dump::add);
    } catch (IOException e) {
      throw new ConsulException(Kind.BAD_RESPONSE, "not a list of nodes: " + e.getMessage(), e);
    }
    return dump;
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

  /** Adds a node and its instances, unless it was imported from a peered cluster. */
  private void add(NodeInfoJson json) {
    if (json.peerName().isEmpty()) {
      skipIfInvalid(() -> add(json.in(datacenter).toEntry(), json));
    }
    if (entries.size() > HealthResponse.MAX_INSTANCES) {
      throw new IllegalStateException("more than " + HealthResponse.MAX_INSTANCES + " instances");
    }
  }

  private void add(NodeEntry node, NodeInfoJson json) {
    Map<String, List<CheckJson>> byService =
        json.checks().stream().collect(groupingBy(check -> Names.lowerCase(check.serviceId())));
    List<CheckReport> ofNode =
        byService.getOrDefault("", List.of()).stream().map(CheckJson::toReport).toList();
    List<CheckReport> unmarked = ofNode.stream().map(NodeChecks::unmark).toList();
    nodes.add(json.services().isEmpty() ? node.toBuilder().checks(unmarked).build() : node);
    for (ServiceJson service : json.services()) {
      List<CheckJson> checks = byService.getOrDefault(Names.lowerCase(service.id()), List.of());
      // An invalid check drops the whole instance, which might look healthy without it.
      skipIfInvalid(
          () -> {
            List<CheckReport> all = new ArrayList<>(ofNode);
            checks.forEach(check -> all.add(check.toReport()));
            ServiceEntry entry = HealthResponse.entry(ServiceMeta.toInstance(service), all, node);
            entries.add(known.getOrDefault(entry, entry));
          });
    }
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
}
