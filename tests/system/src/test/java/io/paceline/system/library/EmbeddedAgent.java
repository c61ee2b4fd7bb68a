package io.paceline.system.library;

import io.paceline.Paceline;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.HttpApi;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permissions;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.internal.wiring.PacelineRuntime;
import io.paceline.sidecar.http.HttpSecurity;
import io.paceline.sidecar.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A member that also runs the agent's HTTP server. A token's secret is simply the list of
 * permissions it grants.
 */
final class EmbeddedAgent implements AutoCloseable {
  final Paceline member;
  final HttpApi api;
  private final HttpServer server;
  private final AtomicInteger renewals = new AtomicInteger();

  EmbeddedAgent(String... seeds) throws IOException {
    this(PacelineRuntime::catalog, seeds);
  }

  /** Starts an agent that serves the given catalog instead of the member's. */
  EmbeddedAgent(DefaultServiceCatalog catalog) throws IOException {
    this(runtime -> catalog);
  }

  private EmbeddedAgent(Function<PacelineRuntime, DefaultServiceCatalog> catalog, String... seeds)
      throws IOException {
    member = Paceline.builder().bind("127.0.0.1:0").join(seeds).start();
    PacelineRuntime runtime = PacelineInternals.runtime(member);
    api = HttpApi.builder(catalog.apply(runtime), runtime.registry(), member.node()).build();
    HttpSecurity tokens =
        new HttpSecurity(
            secret -> Optional.of(Identity.ofToken("application", Permissions.parse(secret))),
            Permissions.NONE,
            Optional.empty());
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server =
        HttpServer.start(
            any, this::handle, tokens, new Faults(EmbeddedAgent.class), new HeapBudget());
  }

  private CompletionStage<HttpReply> handle(HttpCall call) {
    CompletionStage<HttpReply> reply = api.handle(call);
    if (call.path().startsWith("/v1/paceline/lease/")) {
      renewals.incrementAndGet();
    }
    return reply;
  }

  /** Returns the number of lease renewals received. */
  int renewals() {
    return renewals.get();
  }

  String url() {
    return "http://127.0.0.1:" + server.address().getPort();
  }

  String seed() {
    return "127.0.0.1:" + member.gossip().orElseThrow().address().getPort();
  }

  /** Stops abruptly, simulating a crash. */
  @Override
  public void close() {
    member.abort();
    server.close();
  }
}
