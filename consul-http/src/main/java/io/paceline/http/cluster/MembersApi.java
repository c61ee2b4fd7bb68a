package io.paceline.http.cluster;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.consul.json.RawJson;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.http.access.Right;
import io.paceline.http.filter.ConsulFilters;
import io.paceline.http.local.Datacenters;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
        .get("/v1/agent/self", Right.READ, call -> CompletableFuture.completedStage(self(call)))
        .get("/v1/agent/members", Right.READ, this::members)
        .write("/v1/agent/join/", Right.OPERATE, this::join)
        .get(
            "/v1/status/leader", Right.READ, call -> CompletableFuture.completedStage(leader(call)))
        .get("/v1/status/peers", Right.READ, call -> CompletableFuture.completedStage(peers(call)));
  }

  private record Self(
      Config config,
      DebugConfig debugConfig,
      RawJson coord,
      MemberJson member,
      Map<String, Map<String, String>> stats,
      @SerializedName("xDS") RawJson xds,
      Map<String, String> meta) {}

  private record Config(
      String datacenter,
      String primaryDatacenter,
      String nodeName,
      @SerializedName("NodeID") String nodeId,
      String revision,
      boolean server,
      String version,
      String buildDate,
      String bindAddr) {}

  private record DebugConfig(
      List<String> clientAddrs, @SerializedName("SerfAdvertiseAddrLAN") String serfAdvertiseAddr) {}

  /** The agent calls itself a server, because like one it holds the whole catalog. */
  private HttpReply self(HttpCall call) {
    Member self = node.localMember();
    MemberJson member = MemberJson.of(self);
    String datacenter = agent.datacenter();
    return HttpReply.json(
        call,
        new Self(
            new Config(
                datacenter,
                datacenter,
                self.name(),
                "",
                "",
                true,
                version,
                "1970-01-01T00:00:01Z",
                member.addr()),
            new DebugConfig(List.of(clientAddress.getHostAddress()), "tcp://" + address(self)),
            RawJson.NULL,
            member,
            Map.of("consul", Map.of("leader_addr", leader())),
            RawJson.NULL,
            agent.catalog().node(self.name()).map(NodeEntry::meta).orElse(self.tags())));
  }

  /** With {@code ?wan}, the gateways of all datacenters. */
  private CompletionStage<HttpReply> members(HttpCall call) {
    Predicate<MemberJson> filter = ConsulFilters.of(call, MemberJson.FILTER);
    CompletionStage<Stream<MemberJson>> members =
        call.has("wan")
            ? node.wan().status().thenApply(wan -> wan.allGateways().stream().map(MemberJson::of))
            : CompletableFuture.completedStage(node.members().stream().map(MemberJson::of));
    return members.thenApply(all -> HttpReply.json(call, all.filter(filter).toList()));
  }

  /** Joins through one more seed. As in Consul, the agent's own address counts as reached. */
  private CompletionStage<HttpReply> join(HttpCall call) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing address");
    }
    if (call.has("wan")) {
      throw new HttpProblem(501, "Paceline joins the WAN only by its option --join-wan");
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
   * There is no leader among peers: each agent names itself while its catalog is current, so that a
   * client that waits for a leader waits until reads are answered.
   */
  private HttpReply leader(HttpCall call) {
    Datacenters.requireKnown(call, agent);
    return HttpReply.json(call, leader());
  }

  private String leader() {
    return agent.catalog().sourceFreshness().isCurrent() ? address(node.localMember()) : "";
  }

  private HttpReply peers(HttpCall call) {
    Datacenters.requireKnown(call, agent);
    return HttpReply.json(
        call,
        node.members().stream()
            .filter(member -> member.status().isUp())
            .map(MembersApi::address)
            .toList());
  }

  private static String address(Member member) {
    return PeerAddress.of(member.address()).toString();
  }
}
