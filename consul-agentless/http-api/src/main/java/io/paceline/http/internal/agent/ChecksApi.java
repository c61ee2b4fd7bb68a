package io.paceline.http.internal.agent;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.CheckTypeJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.GoBoolean;
import io.paceline.consul.internal.message.AclPermission;
import io.paceline.http.internal.access.AclCheck;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.filter.ConsulFilters;
import io.paceline.http.internal.health.CheckLists;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.registration.CheckDefinitions;
import io.paceline.http.internal.registration.Registration;
import io.paceline.http.internal.registration.ScopedRegistry;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Serves the {@code /v1/agent/check/} and maintenance endpoints. */
final class ChecksApi {
  private final String node;
  private final ManagedRegistry registry;
  private final CheckTargets targets;

  ChecksApi(ManagedRegistry registry, String node, CheckTargets targets) {
    this.node = node;
    this.registry = registry;
    this.targets = targets;
  }

  void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/checks", Permission.READ, this::list)
        .write("/v1/agent/check/register", Permission.REGISTER, this::register)
        .write("/v1/agent/check/deregister/", Permission.REGISTER, this::deregister)
        .write("/v1/agent/check/pass/", Permission.REGISTER, reporting(HealthStatus.PASSING))
        .write("/v1/agent/check/warn/", Permission.REGISTER, reporting(HealthStatus.WARNING))
        .write("/v1/agent/check/fail/", Permission.REGISTER, reporting(HealthStatus.CRITICAL))
        .write("/v1/agent/check/update/", Permission.REGISTER, this::update)
        .write("/v1/agent/service/maintenance/", Permission.REGISTER, this::serviceMaintenance)
        .write("/v1/agent/maintenance", Permission.REGISTER, this::nodeMaintenance);
  }

  private CompletionStage<HttpReply> list(HttpCall call) {
    Predicate<CheckJson> filter = ConsulFilters.of(call, ConsulFilters.CHECK);
    String consulNode = call.caller().acl().map(AclCheck::node).orElse(node);
    return call.replyWithReadable(
        new CheckLists(registry, node).ofAgent(LocalAgent.ownServices(registry)),
        check ->
            check.serviceName().isEmpty()
                ? AclPermission.readNode(consulNode)
                : AclPermission.readService(check.serviceName()),
        readable -> {
          Map<String, CheckJson> byId = new LinkedHashMap<>();
          readable.filter(filter).forEach(check -> byId.put(check.checkId(), check));
          return byId;
        });
  }

  CompletionStage<HttpReply> register(HttpCall call) {
    CheckTypeJson json = ConsulJson.readRequest(call.body(), CheckTypeJson.class);
    RegisteredCheck check = CheckDefinitions.alone(json, targets);
    requireAliasAllowed(call, json);
    return new ScopedRegistry(registry, call)
        .change(
            transaction -> {
              if (transaction.service(check.serviceId()).isEmpty()) {
                throw new HttpProblem(
                    404,
                    // Same message as Consul.
                    "ServiceID \"" + check.serviceId() + "\" does not exist");
              }
              Registration.requireOwnId(transaction, check);
              transaction.putCheck(check.serviceId(), check.check());
              return HttpReply.empty();
            });
  }

  /** An alias of a node repeats check output from the agent's own view, which has no ACLs. */
  static void requireAliasAllowed(HttpCall call, CheckTypeJson check) {
    if (!check.aliasNode().isEmpty()
        && call.caller().acl().isPresent()
        && call.caller().identity().tokenName().isEmpty()) {
      throw call.refuse("needs a Paceline token for AliasNode, because Consul's ACLs are enabled");
    }
  }

  CompletionStage<HttpReply> deregister(HttpCall call) {
    String id = call.rest();
    return new ScopedRegistry(registry, call)
        .change(
            transaction ->
                Registration.removeCheck(transaction, id)
                    ? HttpReply.empty()
                    : unknownCheck(id).reply());
  }

  private HttpHandler reporting(HealthStatus status) {
    return call -> report(call, CheckResult.of(status, call.parameter("note").orElse("")));
  }

  private record Update(String status, String output) {}

  /** Updates a TTL check with the status and output from the request body. */
  private CompletionStage<HttpReply> update(HttpCall call) {
    Update update = ConsulJson.readRequest(call.body(), Update.class);
    return report(call, CheckResult.of(CheckJson.parseStatus(update.status()), update.output()));
  }

  private CompletionStage<HttpReply> report(HttpCall call, CheckResult result) {
    String checkId = call.rest();
    RegisteredCheck check = registry.check(checkId).orElseThrow(() -> unknownCheck(checkId));
    return new ScopedRegistry(registry, call)
        .report(check, result)
        .thenApply(_ -> HttpReply.empty());
  }

  private static HttpProblem unknownCheck(String checkId) {
    return new HttpProblem(
        404,
        "Unknown check ID \""
            + checkId
            + "\". Ensure that the check ID is passed, not the check name.");
  }

  CompletionStage<HttpReply> serviceMaintenance(HttpCall call) {
    return maintenance(call, call.requireRest("service ID"));
  }

  CompletionStage<HttpReply> nodeMaintenance(HttpCall call) {
    return maintenance(call, RegisteredService.NODE);
  }

  private CompletionStage<HttpReply> maintenance(HttpCall call, String id) {
    boolean enable = enable(call);
    return new ScopedRegistry(registry, call)
        .change(
            transaction -> {
              RegisteredService service =
                  transaction
                      .service(id)
                      .orElseThrow(() -> new HttpProblem(404, RegistryApi.unknownId(id)));
              if (enable) {
                transaction.beginMaintenance(id, reason(service, call));
              } else {
                transaction.endMaintenance(id);
              }
              return HttpReply.empty();
            });
  }

  /** As in Consul, enabling maintenance mode again keeps the first reason. */
  private static String reason(RegisteredService service, HttpCall call) {
    return service.instance().checks().stream()
        .filter(CheckReport::isMaintenance)
        .map(CheckReport::notes)
        .findFirst()
        .orElse(call.parameter("reason").orElse(""));
  }

  static boolean enable(HttpCall call) {
    String text = call.parameter("enable").orElse("");
    String problem = text.isEmpty() ? "Missing value for enable" : "Invalid value for enable";
    return GoBoolean.parse(text).orElseThrow(() -> new HttpProblem(400, problem));
  }
}
