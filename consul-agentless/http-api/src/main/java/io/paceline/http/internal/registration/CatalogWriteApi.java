package io.paceline.http.internal.registration;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.registry.RegistryTransaction;
import io.paceline.catalog.internal.registry.ServiceAttribute;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.catalog.internal.snapshot.NodePlaceholder;
import io.paceline.common.internal.validation.Names;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.DeregisterJson;
import io.paceline.consul.internal.json.RegisterJson;
import io.paceline.consul.internal.json.ServiceJson;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.local.Datacenters;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Serves {@code /v1/catalog/register} and {@code deregister}. An agent may modify only its own node
 * and any external nodes registered through it.
 *
 * <p>An external node represents something like a managed database or a device. Its records are
 * replicated to the cluster by this agent and disappear when the agent does.
 */
public final class CatalogWriteApi {
  private static final int CONFLICT = 409;
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final LocalAgent agent;

  public CatalogWriteApi(LocalAgent agent) {
    this.agent = agent;
  }

  public void addTo(Router.Builder routes) {
    routes
        .write("/v1/catalog/register", Permission.REGISTER, this::register)
        .write("/v1/catalog/deregister", Permission.REGISTER, this::deregister);
  }

  /**
   * A validated registration request, with an optional service and the latest results of externally
   * run checks.
   */
  private record Request(
      RegisterJson json, Optional<ServiceInstance> service, List<Result> results) {}

  /** A reported check result. The service ID is empty for node checks. */
  private record Result(String serviceId, CheckReport check) {
    boolean isOfNode() {
      return serviceId.isEmpty();
    }

    /**
     * Adds the check result to its service's record. Throws if the service is not on the given
     * node.
     */
    void writeTo(RegistryTransaction transaction, String recordId, String node) {
      if (transaction
          .service(recordId)
          .filter(service -> service.instance().node().equals(Optional.of(node)))
          .isEmpty()) {
        throw new HttpProblem(500, "failed inserting check: Missing service registration");
      }
      transaction.update(recordId, old -> InstanceBuilder.from(old).putCheckReport(check).build());
    }
  }

  private CompletionStage<HttpReply> register(HttpCall call) {
    RegisterJson json = ConsulJson.readRequest(call.body(), RegisterJson.class);
    String id = requireNonNullElse(json.id(), "");
    if (!id.isEmpty() && !UUID.matcher(id).matches()) {
      throw new HttpProblem(500, "Bad node ID: not a UUID"); // same status code as Consul
    }
    Request request =
        new Request(
            json,
            Optional.ofNullable(json.service()).map(service -> service.toDefinition().toInstance()),
            json.allChecks().stream()
                .map(check -> new Result(check.serviceId(), check.toRegisteredReport()))
                .toList());
    String node = writableNode(call, requireNonNullElse(json.datacenter(), ""), json.node());
    return node.equals(agent.name())
        ? change(call, transaction -> registerLocally(transaction, request))
        : change(call, transaction -> registerExternal(transaction, node, request));
  }

  /**
   * Applies a registration to the local node. The node address and metadata in the request are
   * ignored, because Consul would revert them.
   */
  private void registerLocally(RegistryTransaction transaction, Request request) {
    if (request.service().isPresent()) {
      ServiceInstance service = request.service().get();
      Optional<RegisteredService> old = transaction.predecessor(service);
      List<CheckReport> results = old.map(known -> known.instance().checks()).orElse(List.of());
      transaction.register(
          InstanceBuilder.from(service).checkReports(results).build(),
          old.map(RegisteredService::checks).orElse(List.of()));
    }
    for (Result result : request.results()) {
      if (result.isOfNode()) {
        transaction.update(RegisteredService.NODE, node -> withNodeCheck(node, result.check()));
      } else {
        result.writeTo(transaction, result.serviceId(), agent.name());
      }
    }
  }

  private static ServiceInstance withNodeCheck(ServiceInstance node, CheckReport check) {
    int max = RegisteredService.MAX_NODE_CHECKS;
    if (node.check(check.id()).isEmpty() && node.checks().size() >= max) {
      throw new HttpProblem(400, "the node may have at most " + max + " checks");
    }
    return InstanceBuilder.from(node).putCheckReport(check).build();
  }

  private CompletionStage<HttpReply> deregister(HttpCall call) {
    DeregisterJson json = ConsulJson.readRequest(call.body(), DeregisterJson.class);
    String node = writableNode(call, json.datacenter(), json.node());
    String service = json.serviceId();
    String check = json.checkId();
    if (!node.equals(agent.name())) {
      return change(call, transaction -> deregisterExternal(transaction, node, service, check));
    }
    if (service.isEmpty() && check.isEmpty()) {
      throw new HttpProblem(
          CONFLICT,
          "cannot deregister node \""
              + agent.name()
              + "\": it is this agent; use 'paceline leave' instead");
    }
    return service.isEmpty()
        ? change(call, transaction -> Registration.removeCheck(transaction, check))
        : change(call, transaction -> transaction.deregister(service));
  }

  /** Returns the node's canonical name, or throws if this agent may not write to it. */
  private String writableNode(HttpCall call, String datacenter, String name) {
    Datacenters.requireLocal(call, agent);
    Datacenters.requireLocal(datacenter, agent);
    if (name.isEmpty()) {
      throw new HttpProblem(500, "Must provide node"); // same status code and message as Consul
    }
    if (Names.equal(name, agent.name())) {
      return agent.name();
    }
    if (agent.members().stream().anyMatch(member -> Names.equal(member.name(), name))) {
      throw new HttpProblem(
          CONFLICT,
          "node \"" + name + "\" is another member; send the request to the agent of that node");
    }
    // The catalog is read first, because a concurrent registration reaches it after the registry.
    boolean isListed = agent.ownedNodes().node(name).isPresent();
    Optional<String> own = ownExternal(name);
    if (isListed && own.isEmpty()) {
      throw new HttpProblem(
          CONFLICT,
          "node \""
              + name
              + "\" was not registered by this agent; send the request to the one that did");
    }
    return own.orElse(name);
  }

  private CompletionStage<HttpReply> change(HttpCall call, Consumer<RegistryTransaction> change) {
    return new ScopedRegistry(agent.registry(), call)
        .change(
            transaction -> {
              change.accept(transaction);
              return HttpReply.json(Bytes.utf8("true"));
            });
  }

  // External nodes.

  /** Returns the canonical name of an external node registered through this agent. */
  private Optional<String> ownExternal(String node) {
    return agent.registry().find(ServiceAttribute.EXTERNAL_NODE, node).stream()
        .flatMap(service -> service.instance().externalNode().stream())
        .map(NodeEntry::name)
        .filter(name -> Names.equal(name, node))
        .findFirst();
  }

  private static boolean isOn(String node, ServiceInstance service) {
    return service.externalNode().isPresent() && service.node().orElseThrow().equals(node);
  }

  /**
   * Returns the records registered through this agent for a node: the node record and its service
   * records.
   */
  private static List<ServiceInstance> on(String node, RegistryTransaction transaction) {
    return transaction.find(ServiceAttribute.EXTERNAL_NODE, node).stream()
        .map(RegisteredService::instance)
        .filter(service -> isOn(node, service))
        .toList();
  }

  /** Registers or updates an external node, and at most one of its services. */
  private void registerExternal(RegistryTransaction transaction, String name, Request request) {
    List<ServiceInstance> known = on(name, transaction);
    NodeEntry node =
        request.json().skipNodeUpdate() && !known.isEmpty()
            ? known.getFirst().externalNode().orElseThrow()
            : describedNode(name, request.json());
    removeFormerName(transaction, node);
    for (ServiceInstance record : known) {
      transaction.update(record.id(), old -> old.toBuilder().externalNode(node).build());
    }
    if (known.stream().noneMatch(NodePlaceholder::is)) {
      add(transaction, NodePlaceholder.of(node), known);
    }
    if (request.service().isPresent()) {
      ServiceInstance service = request.service().get();
      add(
          transaction,
          service.toBuilder()
              .id(ServiceJson.externalId(name, service.id()))
              .externalNode(node)
              .build(),
          known);
    }
    for (Result result : request.results()) {
      if (result.isOfNode()) {
        on(name, transaction)
            .forEach(
                record ->
                    transaction.update(
                        record.id(),
                        old ->
                            InstanceBuilder.from(old)
                                .putCheckReport(NodeChecks.mark(result.check()))
                                .build()));
      } else {
        result.writeTo(transaction, ServiceJson.externalId(name, result.serviceId()), name);
      }
    }
  }

  private NodeEntry describedNode(String name, RegisterJson json) {
    if (json.address().isEmpty()) {
      throw new HttpProblem(500, "Must provide address if SkipNodeUpdate is not set");
    }
    return json.toEntry(name, agent.datacenter());
  }

  /**
   * Handles a node rename. As in Consul, if the same node ID is registered under a different name,
   * the old node and all its services are removed.
   */
  private static void removeFormerName(RegistryTransaction transaction, NodeEntry node) {
    Predicate<NodeEntry> renamed =
        old -> old.id().equals(node.id()) && !old.name().equals(node.name());
    for (RegisteredService service :
        node.id()
            .map(id -> transaction.find(ServiceAttribute.EXTERNAL_NODE_ID, id))
            .orElse(List.of())) {
      if (service.instance().externalNode().filter(renamed).isPresent()) {
        transaction.deregister(service.instance().id());
      }
    }
  }

  /**
   * Registers a record, carrying over its node's checks and any checks from its previous
   * registration.
   */
  private static void add(
      RegistryTransaction transaction, ServiceInstance record, List<ServiceInstance> known) {
    if (transaction
        .service(record.id())
        .filter(old -> !isOn(record.node().orElseThrow(), old.instance()))
        .isPresent()) {
      throw new HttpProblem(409, "the ID \"" + record.id() + "\" is already used on another node");
    }
    boolean continues = transaction.predecessor(record).isPresent();
    ServiceInstance checked = record;
    for (ServiceInstance other : known) {
      for (CheckReport check : other.checks()) {
        if ((continues && other.id().equals(record.id())) || check.isNodeCheck()) {
          checked = InstanceBuilder.from(checked).putCheckReport(check).build();
        }
      }
    }
    transaction.register(checked, List.of());
  }

  /** Removes the service if given, otherwise the check if given, otherwise the whole node. */
  private static void deregisterExternal(
      RegistryTransaction transaction, String node, String serviceId, String checkId) {
    for (ServiceInstance service : on(node, transaction)) {
      if (serviceId.isEmpty() && !checkId.isEmpty()) {
        transaction.update(
            service.id(), old -> InstanceBuilder.from(old).removeCheckReport(checkId).build());
      } else if (serviceId.isEmpty() || serviceId.equals(ServiceJson.idAtNode(service))) {
        transaction.deregister(service.id());
      }
    }
  }
}
