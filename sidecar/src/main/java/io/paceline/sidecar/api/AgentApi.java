package io.paceline.sidecar.api;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.Member;
import io.paceline.sidecar.http.HttpCall;
import io.paceline.sidecar.http.HttpProblem;
import io.paceline.sidecar.http.HttpReply;
import io.paceline.sidecar.http.Router;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** {@code /v1/agent/}: this agent, its members, and what is registered here. */
final class AgentApi {

  private final LocalAgent agent;
  private final BlockingQueries blocking;

  AgentApi(LocalAgent agent, BlockingQueries blocking) {
    this.agent = agent;
    this.blocking = blocking;
  }

  void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/members", call -> done(members(call)))
        .get("/v1/agent/service/", this::watchService)
        .write("/v1/agent/join/", this::join)
        .put("/v1/agent/leave", this::leave);
  }

  /** There is one pool, which is Consul's LAN pool: {@code ?wan} shows none. */
  HttpReply members(HttpCall call) {
    Predicate<Member> filter = ConsulFilters.of(call, ConsulFilters.MEMBER);
    List<Member> members =
        call.has("wan") ? List.of() : agent.members().stream().filter(filter).toList();
    return json(call, out -> Json.array(out, members, ConsulJson::member));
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
    return json(call, out -> ConsulJson.agentService(out, instance, datacenter, hash))
        .withHeader(ContentHash.HEADER, hash);
  }

  /** Joins through one more seed. As in Consul, the agent's own address counts as reached. */
  CompletionStage<HttpReply> join(HttpCall call) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing address");
    }
    if (call.has("wan")) {
      throw new HttpProblem(501, UnsupportedApi.WAN);
    }
    // Without a port, Consul means the agent's own and --join the default one: both are tried.
    String ownPort =
        HostAndPort.parse(call.rest(), agent.localMember().address().getPort()).toString();
    return agent
        .node()
        .join(List.of(call.rest(), ownPort))
        .handle(
            (reached, failure) ->
                failure == null
                    ? HttpReply.empty()
                    : HttpReply.text(500, "Failed to join " + call.rest()));
  }

  /** Responds after the leave broadcast; the agent then stops. */
  CompletionStage<HttpReply> leave(HttpCall call) {
    return agent.onLeave().get().thenApply(left -> HttpReply.empty());
  }

  private static HttpReply json(HttpCall call, Json.Body body) {
    return HttpReply.json(Json.bytes(call.has("pretty"), body));
  }

  private static CompletionStage<HttpReply> done(HttpReply reply) {
    return CompletableFuture.completedStage(reply);
  }
}
