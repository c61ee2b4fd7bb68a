package io.paceline.sidecar.api;

import io.paceline.catalog.ServiceInstance;
import io.paceline.sidecar.http.HttpCall;
import io.paceline.sidecar.http.HttpProblem;
import io.paceline.sidecar.http.HttpReply;
import io.paceline.sidecar.http.Router;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/agent/service/ID}: one local service, as a blocking query on its hash. */
final class AgentApi {

  private final LocalAgent agent;
  private final BlockingQueries blocking;

  AgentApi(LocalAgent agent, BlockingQueries blocking) {
    this.agent = agent;
    this.blocking = blocking;
  }

  void addTo(Router.Builder routes) {
    routes.get("/v1/agent/service/", this::watchService);
  }

  private CompletionStage<HttpReply> watchService(HttpCall call) {
    String seen = call.parameter("hash").orElse("");
    return blocking.holdWhile(
        ContentHash.HEADER, seen, call, this::service, now -> registered(call.rest()));
  }

  private Optional<ServiceInstance> registered(String id) {
    return agent.registrations().stream().filter(service -> service.id().equals(id)).findFirst();
  }

  private HttpReply service(HttpCall call) {
    ServiceInstance instance =
        registered(call.rest())
            .orElseThrow(() -> new HttpProblem(404, "unknown service ID: " + call.rest()));
    String datacenter = agent.datacenter();
    String hash =
        ContentHash.of(
            Json.bytes(false, out -> ConsulJson.agentService(out, instance, datacenter)));
    return Json.reply(call, out -> ConsulJson.agentService(out, instance, datacenter, hash))
        .withHeader(ContentHash.HEADER, hash);
  }
}
