package io.paceline.http.registration;

import com.google.gson.JsonObject;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.http.json.JsonInput;
import io.paceline.http.local.Datacenters;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * {@code /v1/catalog/register} and {@code deregister}. Only its owner writes a record: this agent
 * writes those of its own node, and of the external nodes that were registered here.
 */
public final class CatalogWriteApi {
  private static final int CONFLICT = 409;

  private final LocalAgent agent;
  private final ExternalRegistrations externals;

  public CatalogWriteApi(LocalAgent agent) {
    this.agent = agent;
    this.externals = new ExternalRegistrations(agent);
  }

  public void addTo(Router.Builder routes) {
    routes
        .write("/v1/catalog/register", this::register)
        .write("/v1/catalog/deregister", this::deregister);
  }

  private CompletionStage<HttpReply> register(HttpCall call) {
    CatalogRegistration request = CatalogRegistration.read(call.body());
    String node = writableNode(call, request.datacenter(), request.node());
    return node.equals(self())
        ? change(draft -> registerLocally(draft, request))
        : change(draft -> externals.register(draft, node, request));
  }

  /** The node's address and meta stay the member's, as a Consul agent would restore them. */
  private void registerLocally(RegistryDraft draft, CatalogRegistration request) {
    if (request.service().isPresent()) {
      ServiceInstance service = request.service().get();
      Optional<RegisteredService> old = draft.service(service.id());
      List<CheckReport> results = old.map(known -> known.instance().checks()).orElse(List.of());
      draft.register(
          service.toBuilder().checks(results).build(),
          old.map(RegisteredService::checks).orElse(List.of()));
    }
    for (CatalogRegistration.Result result : request.results()) {
      if (result.isOfNode()) {
        draft.update(RegisteredService.NODE, node -> withNodeCheck(node, result.check()));
      } else {
        result.writeTo(draft, result.serviceId(), self());
      }
    }
  }

  private static ServiceInstance withNodeCheck(ServiceInstance node, CheckReport check) {
    int max = RegisteredService.NODE_CHECKS_MAX;
    if (node.check(check.id()).isEmpty() && node.checks().size() >= max) {
      throw new HttpProblem(400, "the node may have at most " + max + " checks");
    }
    return node.toBuilder().putCheck(check).build();
  }

  private CompletionStage<HttpReply> deregister(HttpCall call) {
    JsonObject json = JsonInput.object(call.body());
    String node =
        writableNode(call, JsonInput.text(json, "Datacenter"), JsonInput.text(json, "Node"));
    String service = JsonInput.text(json, "ServiceID");
    String check = JsonInput.text(json, "CheckID");
    if (!node.equals(self())) {
      return change(draft -> externals.deregister(draft, node, service, check));
    }
    if (service.isEmpty() && check.isEmpty()) {
      throw new HttpProblem(
          CONFLICT, "node \"" + self() + "\" is this agent itself: make it leave instead");
    }
    return service.isEmpty()
        ? change(draft -> Registration.removeCheck(draft, check))
        : change(draft -> draft.deregister(service));
  }

  /** The name of a node that this agent may write, as the catalog spells it. */
  private String writableNode(HttpCall call, String datacenter, String name) {
    Datacenters.requireLocal(call, agent);
    Datacenters.requireLocal(datacenter, agent);
    if (name.isEmpty()) {
      throw new HttpProblem(500, "Must provide node"); // Consul's status and message
    }
    if (name.equalsIgnoreCase(self())) {
      return self();
    }
    if (agent.members().stream().anyMatch(member -> member.name().equalsIgnoreCase(name))) {
      throw new HttpProblem(
          CONFLICT, "node \"" + name + "\" and its services are written by its own agent only");
    }
    Optional<String> known = agent.ownedNodes().node(name).map(NodeEntry::name);
    if (known.isPresent() && !externals.has(known.get())) {
      throw new HttpProblem(CONFLICT, "node \"" + name + "\" was not registered by this agent");
    }
    return known.orElse(name);
  }

  private String self() {
    return agent.name();
  }

  private CompletionStage<HttpReply> change(Consumer<RegistryDraft> change) {
    return agent
        .registry()
        .change(
            draft -> {
              change.accept(draft);
              return HttpReply.json(Bytes.utf8("true"));
            });
  }
}
