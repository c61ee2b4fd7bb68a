package io.paceline.http.agent;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.http.health.ShownChecks;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import io.paceline.http.json.ShownCheck;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * {@code /v1/agent/health/service/}: the health of local services. The status code reports it too,
 * for load balancers: 200 passing, 429 warning, 503 critical or maintenance, 404 unknown.
 */
public final class AgentHealthApi {
  private static final String NO_DEFINITION =
      """
      {"Interval":"0s","Timeout":"0s","DeregisterCriticalServiceAfter":"0s","HTTP":"",\
      "Header":null,"Method":"","Body":"","TLSServerName":"","TLSSkipVerify":false,"TCP":"",\
      "TCPUseTLS":false,"UDP":"","GRPC":"","OSService":"","GRPCUseTLS":false}""";

  /** Consul's {@code AggregatedStatus}, the best first. */
  private enum Status {
    PASSING(200),
    WARNING(429),
    CRITICAL(503),
    MAINTENANCE(503);

    final int code;

    Status(int code) {
      this.code = code;
    }

    static Status of(ServiceInstance instance) {
      if (instance.checks().stream().anyMatch(CheckReport::isMaintenance)) {
        return MAINTENANCE;
      }
      return switch (instance.health()) {
        case PASSING -> PASSING;
        case WARNING -> WARNING;
        case CRITICAL -> CRITICAL;
      };
    }

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final LocalAgent agent;

  public AgentHealthApi(LocalAgent agent) {
    this.agent = agent;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/health/service/id/", c -> CompletableFuture.completedStage(byId(c)))
        .get("/v1/agent/health/service/name/", c -> CompletableFuture.completedStage(byName(c)));
  }

  HttpReply byId(HttpCall call) {
    String id = named(call, "serviceID");
    List<ServiceInstance> found =
        agent.registrations().stream().filter(s -> s.id().equals(id)).toList();
    return reply(
        call,
        found,
        "ServiceId " + id + " not found",
        out -> {
          if (found.isEmpty()) {
            unknown(out);
          } else {
            service(out, found.get(0));
          }
        });
  }

  HttpReply byName(HttpCall call) {
    String name = named(call, "service Name");
    List<ServiceInstance> found =
        agent.registrations().stream().filter(s -> s.service().equalsIgnoreCase(name)).toList();
    return reply(
        call,
        found,
        "ServiceName " + name + " Not Found",
        out -> Json.array(out, found, this::service));
  }

  private static String named(HttpCall call, String what) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing " + what);
    }
    return call.rest();
  }

  private static HttpReply reply(
      HttpCall call, List<ServiceInstance> found, String notFound, Json.Body body) {
    Optional<Status> worst = found.stream().map(Status::of).max(Comparator.naturalOrder());
    int code = worst.map(status -> status.code).orElse(404);
    String reason = worst.map(Status::text).orElse(notFound);
    HttpReply reply =
        wantsText(call)
            ? HttpReply.text(code, reason).withHeader("Content-Type", "text/plain")
            : HttpReply.json(Json.bytes(call.has("pretty"), body)).withStatus(code);
    return reply.withHeader("X-Consul-Reason", reason.replaceAll("[^ -~]", "?"));
  }

  private static boolean wantsText(HttpCall call) {
    return call.parameter("format").orElse("").equals("text")
        || call.caller().header("Accept").orElse("").startsWith("text/plain");
  }

  private static void unknown(JsonWriter out) throws IOException {
    out.beginObject();
    out.name("AggregatedStatus").value(HealthStatus.CRITICAL.text());
    out.name("Service").nullValue();
    out.name("Checks").nullValue();
    out.endObject();
  }

  private void service(JsonWriter out, ServiceInstance instance) throws IOException {
    out.beginObject();
    out.name("AggregatedStatus").value(Status.of(instance).text());
    out.name("Service");
    ConsulJson.agentService(out, instance, agent.datacenter());
    out.name("Checks");
    Json.array(
        out,
        new ShownChecks(agent.registry(), agent.name()).ofAgent(List.of(instance)),
        AgentHealthApi::check);
    out.endObject();
  }

  /** On this endpoint Consul writes a check definition with all fields empty. */
  private static void check(JsonWriter out, ShownCheck shown) throws IOException {
    out.beginObject();
    ConsulJson.checked(out, shown);
    if (shown.serviceTags().isEmpty()) {
      out.name("ServiceTags").nullValue();
    } else {
      Json.strings(out, "ServiceTags", shown.serviceTags());
    }
    out.name("Type").value("");
    out.name("ExposedPort").value(0);
    out.name("Definition").jsonValue(NO_DEFINITION);
    out.name("CreateIndex").value(0);
    out.name("ModifyIndex").value(0);
    out.endObject();
  }
}
