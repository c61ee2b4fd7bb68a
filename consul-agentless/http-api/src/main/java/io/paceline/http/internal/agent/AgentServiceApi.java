package io.paceline.http.internal.agent;

import static java.util.Objects.requireNonNullElse;

import com.google.gson.JsonObject;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ServiceAttribute;
import io.paceline.catalog.internal.snapshot.DrainCheck;
import io.paceline.consul.internal.json.AgentServiceJson;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.JsonText;
import io.paceline.consul.internal.json.NullIfEmpty;
import io.paceline.consul.internal.json.RawJson;
import io.paceline.consul.internal.message.AclPermission;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.BlockingQueries;
import io.paceline.http.internal.blocking.ContentHash;
import io.paceline.http.internal.health.CheckLists;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves individual local services at {@code /v1/agent/service/ID} (a hash-based blocking query)
 * and their health under {@code /v1/agent/health/service/}. The status code reflects the service's
 * health, so load balancers can use it: 200 for passing, 429 for warning, 503 for critical or in
 * maintenance, and 404 for an unknown service.
 */
public final class AgentServiceApi {
  private static final Health UNKNOWN = new Health("critical", RawJson.NULL, RawJson.NULL);

  /** The empty check definition that Consul returns from this endpoint. */
  private static final RawJson NO_DEFINITION =
      new RawJson(
          """
      {"Interval":"0s","Timeout":"0s","DeregisterCriticalServiceAfter":"0s","HTTP":"",\
      "Header":null,"Method":"","Body":"","TLSServerName":"","TLSSkipVerify":false,"TCP":"",\
      "TCPUseTLS":false,"UDP":"","GRPC":"","OSService":"","GRPCUseTLS":false}""");

  /** Consul's {@code AggregatedStatus}, ordered from best to worst. */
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
      return switch (DrainCheck.addedTo(instance).health()) {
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
  private final BlockingQueries blocking;

  public AgentServiceApi(LocalAgent agent, BlockingQueries blocking) {
    this.agent = agent;
    this.blocking = blocking;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/service/", Permission.READ, this::watchService)
        .get("/v1/agent/health/service/id/", Permission.READ, this::byId)
        .get("/v1/agent/health/service/name/", Permission.READ, this::byName);
  }

  private CompletionStage<HttpReply> byId(HttpCall call) {
    String id = call.requireRest("serviceID");
    List<ServiceInstance> found = registered(id).stream().toList();
    Health health = found.isEmpty() ? UNKNOWN : health(found.getFirst());
    return authorize(call, found.stream().map(ServiceInstance::service))
        .thenApply(_ -> reply(call, found, "ServiceId " + id + " not found", health));
  }

  /** Matches the name exactly, as Consul and its ACL rules do. */
  private CompletionStage<HttpReply> byName(HttpCall call) {
    String name = call.requireRest("service Name");
    List<ServiceInstance> found =
        agent.registry().find(ServiceAttribute.NAME, name).stream()
            .flatMap(service -> registered(service.key()).stream())
            .filter(service -> service.service().equals(name))
            .toList();
    List<Health> health = found.stream().map(this::health).toList();
    return authorize(call, Stream.of(name))
        .thenApply(_ -> reply(call, found, "ServiceName " + name + " Not Found", health));
  }

  private static CompletableFuture<Void> authorize(HttpCall call, Stream<String> services) {
    return call.authorize(services.map(AclPermission::readService).collect(Collectors.toSet()));
  }

  private static HttpReply reply(
      HttpCall call, List<ServiceInstance> found, String notFound, Object body) {
    Optional<Status> worst = found.stream().map(Status::of).max(Comparator.naturalOrder());
    int code = worst.map(status -> status.code).orElse(404);
    String reason = worst.map(Status::text).orElse(notFound);
    HttpReply reply =
        wantsText(call)
            ? HttpReply.text(code, reason).withHeader("Content-Type", "text/plain")
            : HttpReply.json(call, body).withStatus(code);
    return reply.withHeader("X-Consul-Reason", reason.replaceAll("[^ -~]", "?"));
  }

  private static boolean wantsText(HttpCall call) {
    return call.parameter("format").orElse("").equals("text")
        || call.caller().header("Accept").orElse("").startsWith("text/plain");
  }

  private Health health(ServiceInstance instance) {
    List<CheckJson> checks =
        new CheckLists(agent.registry(), agent.name()).ofAgent(List.of(instance));
    return new Health(
        Status.of(instance).text(),
        AgentServiceJson.of(instance, agent.datacenter()),
        checks.stream().map(Check::of).toList());
  }

  /** A health response. The service and checks are JSON null if the ID is unknown. */
  private record Health(String aggregatedStatus, Object service, Object checks) {}

  private record Check(
      String node,
      @SerializedName("CheckID") String checkId,
      String name,
      String status,
      String notes,
      String output,
      @SerializedName("ServiceID") String serviceId,
      String serviceName,
      @JsonAdapter(NullIfEmpty.class) List<String> serviceTags,
      String type,
      int exposedPort,
      RawJson definition,
      long createIndex,
      long modifyIndex) {
    static Check of(CheckJson check) {
      return new Check(
          check.node(),
          check.checkId(),
          check.name(),
          check.status(),
          check.notes(),
          check.output(),
          check.serviceId(),
          check.serviceName(),
          requireNonNullElse(check.serviceTags(), List.of()),
          "",
          0,
          NO_DEFINITION,
          0,
          0);
    }
  }

  /** Authorizes the response too, because the ID may pass to another service during the wait. */
  private CompletionStage<HttpReply> watchService(HttpCall call) {
    String seen = call.parameter("hash").orElse("");
    return authorize(call, registered(call.rest()).stream().map(ServiceInstance::service))
        .thenCompose(
            _ ->
                blocking.holdWhile(
                    ContentHash.HEADER,
                    seen::equals,
                    call,
                    this::service,
                    _ -> registered(call.rest())))
        .thenCompose(reply -> authorize(call, serviceIn(reply)).thenApply(_ -> reply));
  }

  private static Stream<String> serviceIn(HttpReply reply) {
    if (reply.status() != 200) {
      return Stream.empty();
    }
    JsonObject json = JsonText.parse(reply.body().utf8()).getAsJsonObject();
    return Stream.of(json.get("Service").getAsString());
  }

  private Optional<ServiceInstance> registered(String id) {
    return agent.registry().registration(id).filter(service -> service.externalNode().isEmpty());
  }

  private HttpReply service(HttpCall call) {
    ServiceInstance instance =
        registered(call.rest())
            .orElseThrow(() -> new HttpProblem(404, "unknown service ID: " + call.rest()));
    String datacenter = agent.datacenter();
    String hash =
        ContentHash.of(Bytes.utf8(ConsulJson.write(AgentServiceJson.of(instance, datacenter))));
    return HttpReply.json(call, AgentServiceJson.of(instance, datacenter, hash))
        .withHeader(ContentHash.HEADER, hash);
  }
}
