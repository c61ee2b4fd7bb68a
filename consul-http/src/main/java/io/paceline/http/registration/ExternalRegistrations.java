package io.paceline.http.registration;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.catalog.snapshot.NodeChecks;
import io.paceline.catalog.snapshot.NodeRecord;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.registration.CatalogRegistration.Result;
import io.paceline.http.routing.HttpProblem;
import java.util.List;
import java.util.function.Predicate;

/**
 * External nodes, such as a managed database or a device, that were registered at this agent. This
 * member owns their records, so they replicate to the cluster and disappear with the member.
 *
 * <p>A service ID is unique only within its node, but record IDs must be unique within a member. An
 * external service's record therefore has the ID {@code NODE/ID}.
 */
final class ExternalRegistrations {
  private static final String SEPARATOR = "/";

  private final LocalAgent agent;

  ExternalRegistrations(LocalAgent agent) {
    this.agent = agent;
  }

  boolean has(String node) {
    return agent.registry().registrations().stream().anyMatch(service -> isOn(node, service));
  }

  private static boolean isOn(String node, ServiceInstance service) {
    return service.externalNode().isPresent() && service.node().orElseThrow().equals(node);
  }

  /** The records of a node that were registered here: its own, and those of its services. */
  private static List<ServiceInstance> on(String node, RegistryDraft draft) {
    return draft.services().stream()
        .map(RegisteredService::instance)
        .filter(service -> isOn(node, service))
        .toList();
  }

  /** Registers or changes a node with at most one of its services. */
  void register(RegistryDraft draft, String name, CatalogRegistration request) {
    List<ServiceInstance> known = on(name, draft);
    NodeEntry node =
        request.skipsNodeUpdate() && !known.isEmpty()
            ? known.get(0).externalNode().orElseThrow()
            : request.nodeEntry(name, agent.datacenter());
    removeFormerName(draft, node);
    for (ServiceInstance record : known) {
      draft.update(record.id(), old -> old.toBuilder().externalNode(node).build());
    }
    if (known.stream().noneMatch(NodeRecord::is)) {
      add(draft, NodeRecord.of(node), known);
    }
    if (request.service().isPresent()) {
      ServiceInstance service = request.service().get();
      add(
          draft,
          service.toBuilder().id(name + SEPARATOR + service.id()).externalNode(node).build(),
          known);
    }
    for (Result result : request.results()) {
      if (result.isOfNode()) {
        on(name, draft)
            .forEach(
                record ->
                    draft.update(
                        record.id(),
                        old -> old.toBuilder().putCheck(NodeChecks.mark(result.check())).build()));
      } else {
        result.writeTo(draft, name + SEPARATOR + result.serviceId(), name);
      }
    }
  }

  /** As in Consul, a known ID under a new name replaces the old node with all its services. */
  private static void removeFormerName(RegistryDraft draft, NodeEntry node) {
    Predicate<NodeEntry> renamed =
        old ->
            old.id().isPresent() && old.id().equals(node.id()) && !old.name().equals(node.name());
    for (RegisteredService service : List.copyOf(draft.services())) {
      if (service.instance().externalNode().filter(renamed).isPresent()) {
        draft.deregister(service.instance().id());
      }
    }
  }

  /** The record gets the checks of its node, and those of the record that it replaces. */
  private static void add(
      RegistryDraft draft, ServiceInstance record, List<ServiceInstance> known) {
    if (draft
        .service(record.id())
        .filter(old -> !isOn(record.node().orElseThrow(), old.instance()))
        .isPresent()) {
      throw new HttpProblem(409, "the ID \"" + record.id() + "\" is already used on another node");
    }
    ServiceInstance checked = record;
    for (ServiceInstance other : known) {
      for (CheckReport check : other.checks()) {
        if (other.id().equals(record.id()) || check.isNodeCheck()) {
          checked = checked.toBuilder().putCheck(check).build();
        }
      }
    }
    draft.register(checked, List.of());
  }

  /** Removes a check, a service, or the node with all of them: the first that is named. */
  void deregister(RegistryDraft draft, String node, String serviceId, String checkId) {
    for (ServiceInstance service : on(node, draft)) {
      if (serviceId.isEmpty() && !checkId.isEmpty()) {
        draft.update(service.id(), old -> old.toBuilder().removeCheck(checkId).build());
      } else if (serviceId.isEmpty() || serviceId.equals(ConsulJson.idAtNode(service))) {
        draft.deregister(service.id());
      }
    }
  }
}
