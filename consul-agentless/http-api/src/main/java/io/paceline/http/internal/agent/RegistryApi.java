package io.paceline.http.internal.agent;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.consul.internal.json.AgentServiceJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.ServiceDefinitionJson;
import io.paceline.consul.internal.message.AclPermission;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.filter.ConsulFilters;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.registration.Registration;
import io.paceline.http.internal.registration.ScopedRegistry;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Serves the endpoints that need only a registry: services, checks and maintenance under {@code
 * /v1/agent/}, plus draining. Thread-safe.
 */
public final class RegistryApi {
  private static final String REPLACE = "replace-existing-checks";

  private final ManagedRegistry registry;
  private final String node;
  private final String datacenter;
  private final CheckTargets targets;
  private final boolean keepsTokens;

  /**
   * Creates the endpoints for the local registry.
   *
   * @param keepsTokens whether to store the caller's token and use it to write the service to
   *     Consul
   */
  public RegistryApi(
      ManagedRegistry registry,
      String node,
      String datacenter,
      CheckTargets targets,
      boolean keepsTokens) {
    this.registry = registry;
    this.node = node;
    this.datacenter = datacenter;
    this.targets = targets;
    this.keepsTokens = keepsTokens;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/services", Permission.READ, this::services)
        .write("/v1/agent/service/register", Permission.REGISTER, this::register)
        .alsoPost("/v1/agent/service/register")
        .write("/v1/agent/service/deregister/", Permission.REGISTER, this::deregister);
    new ChecksApi(registry, node, targets).addTo(routes);
    new DrainApi(registry).addTo(routes);
  }

  private CompletionStage<HttpReply> services(HttpCall call) {
    Predicate<ServiceInstance> filter = ConsulFilters.of(call, ConsulFilters.SERVICE);
    return call.replyWithReadable(
        LocalAgent.ownServices(registry),
        instance -> AclPermission.readService(instance.service()),
        readable -> {
          Map<String, AgentServiceJson> byId = new LinkedHashMap<>();
          readable
              .filter(filter)
              .forEach(
                  registered ->
                      byId.put(registered.id(), AgentServiceJson.of(registered, datacenter)));
          return byId;
        });
  }

  private CompletionStage<HttpReply> register(HttpCall call) {
    ServiceDefinitionJson json = ConsulJson.readRequest(call.body(), ServiceDefinitionJson.class);
    Registration registration =
        Registration.of(json, targets).withToken(keepsTokens ? call.aclToken().orElse("") : "");
    json.checkTypes().forEach(check -> ChecksApi.requireAliasAllowed(call, check));
    boolean replace = List.of("", "1", "true").contains(call.parameter(REPLACE).orElse("false"));
    return new ScopedRegistry(registry, call)
        .change(
            transaction -> {
              registration.applyTo(transaction, _ -> replace);
              return HttpReply.empty();
            });
  }

  private CompletionStage<HttpReply> deregister(HttpCall call) {
    String id = call.requireRest("service ID");
    return new ScopedRegistry(registry, call)
        .change(transaction -> transaction.deregister(id))
        .thenApply(found -> found ? HttpReply.empty() : HttpReply.text(404, unknownId(id)));
  }

  static String unknownId(String id) {
    return "Unknown service ID \""
        + id
        + "\". Ensure that the service ID is passed, not the service name.";
  }
}
