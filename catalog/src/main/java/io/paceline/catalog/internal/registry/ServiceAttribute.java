package io.paceline.catalog.internal.registry;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import java.util.List;

/** An attribute by which a registry can find its services without a scan. */
public enum ServiceAttribute {
  ID,
  NAME,
  /** The ID of any of the service's check results, whether or not that check runs here. */
  CHECK_ID,
  EXTERNAL_NODE,
  EXTERNAL_NODE_ID,
  /** The value {@code true} if the service has a Consul token of its own. */
  HAS_TOKEN;

  /** Returns a service's values. The node has only those of its checks. */
  List<String> of(DefaultRegisteredService service) {
    var instance = service.instance();
    return switch (this) {
      case ID -> service.isNode() ? List.of() : List.of(service.key());
      case NAME -> service.isNode() ? List.of() : List.of(instance.service());
      case CHECK_ID -> instance.checks().stream().map(CheckReport::id).toList();
      case EXTERNAL_NODE ->
          instance.externalNode().map(NodeEntry::name).map(List::of).orElse(List.of());
      case EXTERNAL_NODE_ID ->
          instance.externalNode().flatMap(NodeEntry::id).map(List::of).orElse(List.of());
      case HAS_TOKEN -> service.token().isPresent() ? List.of("true") : List.of();
    };
  }
}
