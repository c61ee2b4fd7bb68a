package io.paceline.consul.ecwid;

import com.ecwid.consul.json.GsonFactory;
import com.ecwid.consul.v1.agent.model.Self;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.internal.registry.LocalRegistry;
import io.paceline.consul.internal.client.ConsulConnection;
import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.consul.internal.register.NodeDescription;
import io.paceline.http.internal.HttpApi;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.proxy.PassThrough;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.probes.internal.NettyProber;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An in-process replacement for a Consul agent. It serves each request from the local registry or
 * forwards it to the servers. Thread-safe.
 */
final class InProcessAgent implements AutoCloseable {
  /** A placeholder node name. The real one is unknown until the first service is registered. */
  private static final String LOCAL = "local";

  private static final int SERF_ALIVE = 1;

  private final LoadedConfig config;
  private final ConsulConnection servers;
  private final PassThrough proxy;
  private final CatalogNode node;
  private final LocalRegistry registry;
  private final Router local;

  InProcessAgent(LoadedConfig config, Function<String, NodeDescription> nodeForService) {
    this.config = config;
    servers = ConsulConnection.of(config);
    proxy = new PassThrough(servers, config.token(), true, Optional.empty());
    node = new CatalogNode(servers, nodeForService);
    registry = LocalRegistry.of(LOCAL, node, new NettyProber(LOCAL, CheckTargets.ANYWHERE::admits));
    node.useTokensOf(registry);
    // The datacenter is left empty because the Ecwid client never reads it.
    Router.Builder routes = HttpApi.registryRoutes(registry, LOCAL, "", CheckTargets.ANYWHERE);
    HttpReply unsupported =
        HttpReply.text(501, "this endpoint needs a Consul agent, and this client has none");
    local =
        routes
            .any(
                "/v1/agent/",
                Permission.OPERATE,
                call -> CompletableFuture.completedStage(unsupported))
            .build();
  }

  /** Handles a request. Canceling the future aborts the request if it was forwarded. */
  CompletableFuture<HttpReply> handle(HttpCall call) {
    return switch (call.path()) {
      case "/v1/agent/members" -> forward(call);
      case "/v1/agent/self" -> forward(call).thenApply(this::self);
      default ->
          call.path().startsWith("/v1/agent/")
              ? local.handle(call).toCompletableFuture()
              : forward(preferStale(call));
    };
  }

  private CompletableFuture<HttpReply> forward(HttpCall call) {
    return proxy.fetch(call, config.bodyBytesMax());
  }

  /**
   * Adds {@code ?stale} to catalog and health reads so that they work without a leader (Consul:
   * {@code discovery_max_stale}). Other reads are left alone, because locks need up-to-date data.
   */
  private static HttpCall preferStale(HttpCall call) {
    boolean discovery =
        call.path().startsWith("/v1/catalog/") || call.path().startsWith("/v1/health/");
    if (!discovery || !call.method().equals("GET")) {
      return call;
    }
    // Ecwid lowercases the mode in the default locale, which produces a dotless i in Turkish.
    boolean consistent = call.has("consistent") || call.has("consıstent");
    return call.withParameter(consistent ? "consistent" : "stale", "");
  }

  /** Combines a server's datacenter and version with the local node's name and address. */
  private HttpReply self(HttpReply ofServer) {
    if (ofServer.status() != 200) {
      return ofServer;
    }
    Self.Config server =
        GsonFactory.getGson().fromJson(ofServer.body().utf8(), Self.class).getConfig();
    NodeDescription own = node.config();
    Map<String, Object> self =
        Map.of(
            "Config",
                Map.of(
                    "Datacenter",
                    server.getDatacenter(),
                    "Version",
                    server.getVersion(),
                    "NodeName",
                    own.node()),
            "Member", Map.of("Name", own.node(), "Addr", own.address(), "Status", SERF_ALIVE));
    return HttpReply.json(Bytes.utf8(GsonFactory.getGson().toJson(self)));
  }

  @Override
  public void close() {
    registry.close();
    node.close();
    proxy.close();
    servers.close();
  }
}
