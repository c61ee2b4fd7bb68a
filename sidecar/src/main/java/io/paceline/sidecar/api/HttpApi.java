package io.paceline.sidecar.api;

import io.paceline.sidecar.checks.CheckTargets;
import io.paceline.sidecar.http.HttpCall;
import io.paceline.sidecar.http.HttpHandler;
import io.paceline.sidecar.http.HttpReply;
import io.paceline.sidecar.http.Router;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The whole HTTP API of an agent. Thread-safe. */
public final class HttpApi implements HttpHandler {
  private static final String ACL_POLICY = "X-Consul-Default-Acl-Policy";

  private final Router router;

  /**
   * The API of one agent.
   *
   * @param targets where checks that come by the API may connect to
   * @param diagnostics whether {@code /debug/} is served
   * @param consul absent in an agent without Consul's servers
   */
  public HttpApi(
      LocalAgent agent, CheckTargets targets, boolean diagnostics, Optional<PassThrough> consul) {
    BlockingQueries blocking = new BlockingQueries(agent.services(), RequestPool.EXECUTOR);
    agent.watch(blocking::onChange);
    Router.Builder routes = Router.builder().afterWrite(agent.services()::caughtUp);
    new AgentApi(agent, blocking).addTo(routes);

    new AgentProcessApi(agent).addTo(routes);
    new AgentHealthApi(agent).addTo(routes);
    new RegistryApi(agent.registry(), agent.localMember().name(), agent.datacenter(), targets)
        .addTo(routes);
    new CatalogApi(agent, blocking).addTo(routes);
    consul.ifPresentOrElse(
        servers -> servers.addTo(routes), () -> new MissingStoreApi().addTo(routes));
    if (consul.filter(PassThrough::takesCatalogWrites).isEmpty()) {
      new CatalogWriteApi(agent).addTo(routes);
    }
    new HealthApi(agent, blocking).addTo(routes);
    new StatusApi(agent).addTo(routes);
    new PacelineApi(agent, blocking).addTo(routes);
    new ChoiceApi(agent).addTo(routes);
    new DatacentersApi(agent).addTo(routes);
    new PrometheusTargetsApi(agent).addTo(routes);
    new EventApi(agent, blocking).addTo(routes);
    new CoordinateApi(agent, blocking).addTo(routes);
    new ClusterApi(agent).addTo(routes);
    new KeyringApi(agent).addTo(routes);
    new MetricsApi(agent).addTo(routes);
    new MonitorApi().addTo(routes);
    new ChangesApi(agent, RequestPool.EXECUTOR).addTo(routes);
    new OverviewApi(agent).addTo(routes);
    PageApi.addTo(routes);
    if (diagnostics) {
      new DiagnosticsApi().addTo(routes);
    }
    UnsupportedApi.addTo(routes);

    router = routes.build();
  }

  @Override
  public CompletionStage<HttpReply> handle(HttpCall call) {
    return router.handle(call).thenApply(HttpApi::withAclPolicy);
  }

  /**
   * The agent has no ACLs, which Consul calls a default policy of "allow". A forwarded response
   * keeps its own.
   */
  static HttpReply withAclPolicy(HttpReply reply) {
    return reply.headers().containsKey(ACL_POLICY) ? reply : reply.withHeader(ACL_POLICY, "allow");
  }
}
