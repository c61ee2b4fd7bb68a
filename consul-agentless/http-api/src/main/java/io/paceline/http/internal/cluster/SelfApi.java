package io.paceline.http.internal.cluster;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.NodeEntry;
import io.paceline.consul.internal.json.RawJson;
import io.paceline.consul.internal.message.ConsulVersion;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Serves {@code /v1/agent/self} and {@code /v1/agent/version}, which clients use to detect
 * features. A feature that Paceline lacks is reported as disabled, because clients treat a missing
 * field as an error.
 */
public final class SelfApi {
  /** The placeholder that Consul reports when it has no build date. */
  private static final String NO_BUILD_DATE = "1970-01-01T00:00:01Z";

  private static final int PORT_DISABLED = -1;

  private final LocalAgent agent;
  private final DefaultGossipNode node;
  private final ConsulMemberView view;
  private final String pacelineVersion;
  private final InetAddress clientAddress;

  public SelfApi(
      LocalAgent agent,
      DefaultGossipNode node,
      ConsulMemberView view,
      String pacelineVersion,
      InetAddress clientAddress) {
    this.agent = agent;
    this.node = node;
    this.view = view;
    this.pacelineVersion = pacelineVersion;
    this.clientAddress = clientAddress;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get(
            "/v1/agent/self", Permission.READ, call -> CompletableFuture.completedStage(self(call)))
        .get(
            "/v1/agent/version",
            Permission.READ,
            call -> CompletableFuture.completedStage(version(call)));
  }

  private record Version(
      @SerializedName("SHA") String sha,
      String buildDate,
      String humanVersion,
      @SerializedName("FIPS") String fips,
      String pacelineVersion) {}

  private HttpReply version(HttpCall call) {
    return HttpReply.json(
        call, new Version("", NO_BUILD_DATE, ConsulVersion.REPORTED, "", pacelineVersion));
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
      String pacelineVersion,
      String buildDate,
      String bindAddr) {}

  /**
   * The subset of Consul's settings that clients are known to read.
   *
   * @param enableDebug whether Go's profiling endpoints are enabled
   */
  private record DebugConfig(
      List<String> clientAddrs,
      @SerializedName("SerfAdvertiseAddrLAN") String serfAdvertiseAddr,
      boolean connectEnabled,
      @SerializedName("GRPCPort") int grpcPort,
      @SerializedName("GRPCTLSPort") int grpcTlsPort,
      boolean enableDebug) {}

  private HttpReply self(HttpCall call) {
    Member self = node.localSerfMember();
    MemberJson member = view.toJson(self);
    Config config =
        new Config(
            agent.datacenter(),
            agent.datacenter(),
            self.name(),
            /* nodeId= */ "",
            /* revision= */ "",
            view.isServer(),
            ConsulVersion.REPORTED,
            pacelineVersion,
            NO_BUILD_DATE,
            member.addr());
    DebugConfig debugConfig =
        new DebugConfig(
            List.of(clientAddress.getHostAddress()),
            "tcp://" + PeerAddress.of(self.address()),
            /* connectEnabled= */ false,
            PORT_DISABLED,
            PORT_DISABLED,
            /* enableDebug= */ false);
    Map<String, String> meta =
        agent.catalog().node(self.name()).map(NodeEntry::meta).orElse(self.tags());
    return HttpReply.json(
        call, new Self(config, debugConfig, RawJson.NULL, member, stats(), RawJson.NULL, meta));
  }

  /** Returns the statistics for {@code consul info}. As in Consul, all values are strings. */
  private Map<String, Map<String, String>> stats() {
    List<Member> members = node.serfMembers();
    Map<String, Map<String, String>> stats = new TreeMap<>();
    stats.put(
        "agent",
        section(
            Map.of(
                "services", agent.registrations().size(),
                "checks", agent.registry().checks().size())));
    stats.put(
        "build",
        section(Map.of("version", ConsulVersion.REPORTED, "paceline_version", pacelineVersion)));
    stats.put(
        "consul",
        section(Map.of("server", view.isServer(), "leader_addr", MembersApi.leader(agent, node))));
    stats.put(
        "runtime",
        section(
            Map.of(
                "os", System.getProperty("os.name"),
                "arch", System.getProperty("os.arch"),
                "cpu_count", Runtime.getRuntime().availableProcessors(),
                "version", "java" + Runtime.version())));
    stats.put(
        "serf_lan",
        section(
            Map.of(
                "members", members.size(),
                "failed", count(members, MemberStatus.FAILED),
                "left", count(members, MemberStatus.LEFT))));
    return stats;
  }

  private static long count(List<Member> members, MemberStatus status) {
    return members.stream().filter(member -> member.status() == status).count();
  }

  private static Map<String, String> section(Map<String, ?> values) {
    Map<String, String> sorted = new TreeMap<>();
    values.forEach((name, value) -> sorted.put(name, String.valueOf(value)));
    return sorted;
  }
}
