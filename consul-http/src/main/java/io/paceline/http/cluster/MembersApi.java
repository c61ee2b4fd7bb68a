package io.paceline.http.cluster;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.http.filter.ConsulFilters;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import io.paceline.http.local.Datacenters;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import io.paceline.http.unsupported.UnsupportedApi;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Consul's endpoints that show the local member and its peers, and the one that joins them. */
public final class MembersApi {
  private final LocalAgent agent;
  private final GossipNode node;
  private final String version;
  private final InetAddress clientAddress;

  public MembersApi(LocalAgent agent, GossipNode node, String version, InetAddress clientAddress) {
    this.agent = agent;
    this.node = node;
    this.version = version;
    this.clientAddress = clientAddress;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/self", call -> CompletableFuture.completedStage(self(call)))
        .get("/v1/agent/members", call -> CompletableFuture.completedStage(members(call)))
        .write("/v1/agent/join/", this::join)
        .get("/v1/status/leader", call -> CompletableFuture.completedStage(leader(call)))
        .get("/v1/status/peers", call -> CompletableFuture.completedStage(peers(call)));
  }

  private HttpReply self(HttpCall call) {
    Member self = node.localMember();
    return Json.reply(
        call,
        out -> {
          out.beginObject();
          out.name("Config");
          config(out, self);
          out.name("DebugConfig").beginObject();
          Json.strings(out, "ClientAddrs", List.of(clientAddress.getHostAddress()));
          out.name("SerfAdvertiseAddrLAN").value("tcp://" + PeerAddress.of(self.address()));
          out.endObject();
          out.name("Coord").nullValue();
          out.name("Member");
          ConsulJson.member(out, self);
          out.name("Stats").beginObject();
          Json.strings(
              out, "consul", Map.of("leader_addr", PeerAddress.of(self.address()).toString()));
          out.endObject();
          out.name("xDS").nullValue();
          Json.strings(out, "Meta", meta(self));
          out.endObject();
        });
  }

  private Map<String, String> meta(Member self) {
    return agent.catalog().node(self.name()).map(NodeEntry::meta).orElse(self.tags());
  }

  private void config(JsonWriter out, Member self) throws IOException {
    out.beginObject();
    out.name("Datacenter").value(agent.datacenter());
    out.name("PrimaryDatacenter").value(agent.datacenter());
    out.name("NodeName").value(self.name());
    out.name("NodeID").value("");
    out.name("Revision").value("");
    out.name("Server").value(true); // like a server, each agent holds the whole catalog
    out.name("Version").value(version);
    out.name("BuildDate").value("1970-01-01T00:00:01Z");
    out.name("BindAddr").value(self.address().getAddress().getHostAddress());
    out.endObject();
  }

  /** There is one pool, which is Consul's LAN pool: {@code ?wan} shows none. */
  private HttpReply members(HttpCall call) {
    Predicate<Member> filter = ConsulFilters.of(call, ConsulFilters.MEMBER);
    List<Member> members =
        call.has("wan") ? List.of() : agent.members().stream().filter(filter).toList();
    return Json.reply(call, out -> Json.array(out, members, ConsulJson::member));
  }

  /** Joins through one more seed. As in Consul, the agent's own address counts as reached. */
  private CompletionStage<HttpReply> join(HttpCall call) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing address");
    }
    if (call.has("wan")) {
      throw new HttpProblem(501, UnsupportedApi.WAN);
    }
    // Without a port, Consul means the agent's own and --join the default one: both are tried.
    String ownPort =
        HostAndPort.parse(call.rest(), node.localMember().address().getPort()).toString();
    return node.join(List.of(call.rest(), ownPort))
        .handle(
            (reached, failure) ->
                failure == null
                    ? HttpReply.empty()
                    : HttpReply.text(500, "Failed to join " + call.rest()));
  }

  /**
   * There is no leader among peers: each agent names itself, so that a client that waits for a
   * leader sees one as soon as the agent serves.
   */
  private HttpReply leader(HttpCall call) {
    Datacenters.requireKnown(call, agent);
    String address = PeerAddress.of(node.localMember().address()).toString();
    return HttpReply.json(Json.bytes(call.has("pretty"), out -> out.value(address)));
  }

  private HttpReply peers(HttpCall call) {
    Datacenters.requireKnown(call, agent);
    List<Member> up = agent.members().stream().filter(m -> m.status().isUp()).toList();
    return Json.reply(
        call,
        out ->
            Json.array(
                out,
                up,
                (json, member) -> json.value(PeerAddress.of(member.address()).toString())));
  }
}
