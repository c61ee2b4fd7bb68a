package io.paceline.http.agent;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.json.AgentServiceJson;
import io.paceline.consul.json.ConsulJson;
import io.paceline.http.blocking.BlockingQueries;
import io.paceline.http.blocking.ContentHash;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/agent/service/ID}: one local service, as a blocking query on its hash. */
public final class AgentApi {

  private final LocalAgent agent;
  private final BlockingQueries blocking;

  public AgentApi(LocalAgent agent, BlockingQueries blocking) {
    this.agent = agent;
    this.blocking = blocking;
  }

  public void addTo(Router.Builder routes) {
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
        ContentHash.of(Bytes.utf8(ConsulJson.write(AgentServiceJson.of(instance, datacenter))));
    return HttpReply.json(call, AgentServiceJson.of(instance, datacenter, hash))
        .withHeader(ContentHash.HEADER, hash);
  }
}
