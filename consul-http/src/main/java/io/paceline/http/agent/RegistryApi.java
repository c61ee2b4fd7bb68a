package io.paceline.http.agent;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.filter.ConsulFilters;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.registration.Registration;
import io.paceline.http.registration.RegistrationJson;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The endpoints below {@code /v1/agent/} that need only a registry: services, checks and
 * maintenance. Thread-safe.
 */
public final class RegistryApi {
  private static final String REPLACE = "replace-existing-checks";

  private final ServiceRegistry registry;
  private final String node;
  private final String datacenter;
  private final CheckTargets targets;

  /** The endpoints of this node's registry, whose checks may connect to these targets. */
  public RegistryApi(
      ServiceRegistry registry, String node, String datacenter, CheckTargets targets) {
    this.registry = registry;
    this.node = node;
    this.datacenter = datacenter;
    this.targets = targets;
  }

  /** Adds the endpoints. */
  public void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/services", call -> CompletableFuture.completedStage(services(call)))
        .write("/v1/agent/service/register", this::register)
        .write("/v1/agent/service/deregister/", this::deregister);
    new ChecksApi(registry, node, targets).addTo(routes);
  }

  private HttpReply services(HttpCall call) {
    Predicate<ServiceInstance> filter = ConsulFilters.of(call, ConsulFilters.SERVICE);
    List<ServiceInstance> services =
        LocalAgent.ownServices(registry).stream().filter(filter).toList();
    return HttpReply.json(
        Json.bytes(
            call.has("pretty"),
            out -> {
              out.beginObject();
              for (ServiceInstance instance : services) {
                out.name(instance.id());
                ConsulJson.agentService(out, instance, datacenter);
              }
              out.endObject();
            }));
  }

  private CompletionStage<HttpReply> register(HttpCall call) {
    Registration registration = RegistrationJson.read(call.body(), targets);
    boolean replace = List.of("", "1", "true").contains(call.parameter(REPLACE).orElse("false"));
    return registry.change(
        draft -> {
          registration.applyTo(draft, checkId -> replace);
          return HttpReply.empty();
        });
  }

  private CompletionStage<HttpReply> deregister(HttpCall call) {
    String id = call.rest();
    if (id.isEmpty()) {
      throw new HttpProblem(400, "Missing service ID");
    }
    return registry
        .deregister(id)
        .thenApply(found -> found ? HttpReply.empty() : HttpReply.text(404, unknownId(id)));
  }

  static String unknownId(String id) {
    return "Unknown service ID \""
        + id
        + "\". Ensure that the service ID is passed, not the service name.";
  }
}
