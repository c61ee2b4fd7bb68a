package io.paceline.http.agent;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.RegisteredCheck;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.filter.ConsulFilters;
import io.paceline.http.health.ShownChecks;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import io.paceline.http.json.JsonInput;
import io.paceline.http.json.ShownCheck;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.registration.CheckJson;
import io.paceline.http.registration.Registration;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/agent/check/} and maintenance: the endpoints that change local health. */
final class ChecksApi {
  private final String node;
  private final ServiceRegistry registry;
  private final CheckTargets targets;

  ChecksApi(ServiceRegistry registry, String node, CheckTargets targets) {
    this.node = node;
    this.registry = registry;
    this.targets = targets;
  }

  void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/checks", call -> CompletableFuture.completedStage(list(call)))
        .write("/v1/agent/check/register", this::register)
        .write("/v1/agent/check/deregister/", this::deregister)
        .write("/v1/agent/check/pass/", call -> report(call, HealthStatus.PASSING))
        .write("/v1/agent/check/warn/", call -> report(call, HealthStatus.WARNING))
        .write("/v1/agent/check/fail/", call -> report(call, HealthStatus.CRITICAL))
        .write("/v1/agent/check/update/", this::update)
        .write("/v1/agent/service/maintenance/", this::serviceMaintenance)
        .write("/v1/agent/maintenance", this::nodeMaintenance);
  }

  HttpReply list(HttpCall call) {
    List<ShownCheck> shown =
        new ShownChecks(registry, node)
            .ofAgent(LocalAgent.ownServices(registry)).stream()
                .filter(ConsulFilters.of(call, ConsulFilters.CHECK))
                .toList();
    return HttpReply.json(
        Json.bytes(
            call.has("pretty"),
            out -> {
              out.beginObject();
              for (ShownCheck check : shown) {
                out.name(check.check().id());
                ConsulJson.check(out, check);
              }
              out.endObject();
            }));
  }

  CompletionStage<HttpReply> register(HttpCall call) {
    RegisteredCheck check = CheckJson.alone(JsonInput.object(call.body()), targets);
    return registry.change(
        draft -> {
          if (draft.service(check.serviceId()).isEmpty()) {
            throw new HttpProblem(
                404, "ServiceID \"" + check.serviceId() + "\" does not exist"); // Consul's message
          }
          Registration.requireOwnId(draft, check);
          draft.putCheck(check.serviceId(), check.check());
          return HttpReply.empty();
        });
  }

  CompletionStage<HttpReply> deregister(HttpCall call) {
    String id = call.rest();
    return registry.change(
        draft ->
            Registration.removeCheck(draft, id) ? HttpReply.empty() : unknownCheck(id).reply());
  }

  private CompletionStage<HttpReply> report(HttpCall call, HealthStatus status) {
    return report(call.rest(), CheckResult.of(status, call.parameter("note").orElse("")));
  }

  /** The same with status and output in the body. */
  CompletionStage<HttpReply> update(HttpCall call) {
    String status = "";
    String output = "";
    JsonObject json = JsonInput.object(call.body());
    for (Map.Entry<String, JsonElement> field : json.entrySet()) {
      if (field.getValue().isJsonNull()) {
        continue;
      }
      switch (field.getKey().toLowerCase(Locale.ROOT)) {
        case "status" -> status = JsonInput.string(field.getKey(), field.getValue());
        case "output" -> output = JsonInput.string(field.getKey(), field.getValue());
        default -> throw JsonInput.unknownField(field.getKey());
      }
    }
    return report(call.rest(), CheckResult.of(CheckJson.status(status), output));
  }

  private CompletionStage<HttpReply> report(String checkId, CheckResult result) {
    RegisteredCheck check = registry.checks().get(checkId);
    if (check == null) {
      throw unknownCheck(checkId);
    }
    if (!check.check().isTtl()) {
      throw new HttpProblem(500, "CheckID \"" + checkId + "\" does not have associated TTL");
    }
    return registry.report(check.serviceId(), checkId, result).thenApply(ok -> HttpReply.empty());
  }

  private static HttpProblem unknownCheck(String checkId) {
    return new HttpProblem(
        404,
        "Unknown check ID \""
            + checkId
            + "\". Ensure that the check ID is passed, not the check name.");
  }

  CompletionStage<HttpReply> serviceMaintenance(HttpCall call) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing service ID");
    }
    return maintenance(call, call.rest());
  }

  CompletionStage<HttpReply> nodeMaintenance(HttpCall call) {
    return maintenance(call, RegisteredService.NODE);
  }

  private CompletionStage<HttpReply> maintenance(HttpCall call, String id) {
    boolean enable = enable(call);
    return registry.change(
        draft -> {
          if (draft.service(id).isEmpty()) {
            throw new HttpProblem(404, RegistryApi.unknownId(id));
          }
          if (enable) {
            draft.beginMaintenance(id, call.parameter("reason").orElse(""));
          } else {
            draft.endMaintenance(id);
          }
          return HttpReply.empty();
        });
  }

  private static boolean enable(HttpCall call) {
    return switch (call.parameter("enable").orElse("")) {
      case "" -> throw new HttpProblem(400, "Missing value for enable");
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default -> throw new HttpProblem(400, "Invalid value for enable");
    };
  }
}
