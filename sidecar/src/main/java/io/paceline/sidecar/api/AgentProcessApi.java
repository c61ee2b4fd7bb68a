package io.paceline.sidecar.api;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.NodeEntry;
import io.paceline.gossip.Member;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.sidecar.http.HttpCall;
import io.paceline.sidecar.http.HttpReply;
import io.paceline.sidecar.http.Router;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The endpoints of {@code /v1/agent/} that describe the agent's process, and its reload. */
final class AgentProcessApi {
  private final LocalAgent agent;

  AgentProcessApi(LocalAgent agent) {
    this.agent = agent;
  }

  void addTo(Router.Builder routes) {
    routes
        .get("/v1/agent/self", call -> CompletableFuture.completedStage(self(call)))
        .get("/v1/agent/version", call -> CompletableFuture.completedStage(version(call)))
        .get(
            "/v1/agent/host",
            call -> CompletableFuture.completedStage(Json.reply(call, AgentProcessApi::host)))
        .write(
            "/v1/agent/reload",
            call -> agent.onReload().get().thenApply(AgentProcessApi::reloaded));
  }

  private HttpReply self(HttpCall call) {
    Member self = agent.localMember();
    return Json.reply(
        call,
        out -> {
          out.beginObject();
          out.name("Config");
          config(out, self);
          out.name("DebugConfig").beginObject();
          Json.strings(out, "ClientAddrs", List.of(agent.httpAddress().getHostAddress()));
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
    out.name("Version").value(agent.version());
    out.name("BuildDate").value("1970-01-01T00:00:01Z");
    out.name("BindAddr").value(self.address().getAddress().getHostAddress());
    out.endObject();
  }

  private HttpReply version(HttpCall call) {
    return Json.reply(
        call,
        out -> {
          out.beginObject();
          out.name("SHA").value("");
          out.name("BuildDate").value("1970-01-01T00:00:01Z");
          out.name("HumanVersion").value(agent.version());
          out.name("FIPS").value("");
          out.endObject();
        });
  }

  /** The part of Consul's host information that a JVM knows. */
  private static void host(JsonWriter out) throws IOException {
    out.beginObject();
    out.name("Host").beginObject();
    out.name("os").value(System.getProperty("os.name").toLowerCase(Locale.ROOT));
    out.name("kernelVersion").value(System.getProperty("os.version"));
    out.name("kernelArch").value(System.getProperty("os.arch"));
    out.endObject();
    out.name("CPU").beginArray().beginObject();
    out.name("cores").value(Runtime.getRuntime().availableProcessors());
    out.endObject().endArray();
    out.name("CollectionTime").value(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
    out.endObject();
  }

  private static HttpReply reloaded(List<String> errors) {
    return errors.isEmpty() ? HttpReply.empty() : HttpReply.text(500, String.join("\n", errors));
  }
}
