package io.paceline.consul.client;

import com.google.gson.JsonArray;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ConsulToken;
import io.paceline.consul.settings.PoolAgent;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the ACL token that a {@link PoolAgent} uses to read the catalog.
 *
 * <p>A Consul client's agent token is often a node identity, which cannot see instances on other
 * nodes. In such installations, lookups use the DNS, default or anonymous token. In others, those
 * tokens have no permissions. This class therefore tries each token and picks the first that can
 * see instances of the {@code consul} service. It is confined to the driver thread.
 */
final class LookupToken {
  private static final Set<String> APIS = Set.of("catalog", "health", "internal", "query");
  private static final Duration RETRY = Duration.ofSeconds(30);

  private final PoolAgent agent;
  private final ConsulRequest probe;
  private final LongSupplier clock;
  private @Nullable ConsulToken chosen;
  private long retryAt;

  LookupToken(PoolAgent agent, Duration deadline, LongSupplier clock) {
    this.clock = clock;
    this.retryAt = clock.getAsLong();
    this.agent = agent;
    this.probe =
        ConsulRequest.get(deadline, "catalog", "service", "consul").with(ReadConsistency.STALE);
  }

  /** Sends a request, attaching the chosen token if the request is a catalog lookup. */
  Pending<ConsulResponse> send(
      ConsulRequest request, Function<ConsulRequest, Pending<ConsulResponse>> server) {
    if (!isLookup(request) || (chosen == null && clock.getAsLong() - retryAt < 0)) {
      return server.apply(request);
    }
    Pending<ConsulToken> token = chosen != null ? Pending.of(chosen) : choose(server);
    return token.then(one -> server.apply(request.with(one)));
  }

  private boolean isLookup(ConsulRequest request) {
    List<String> path = request.segments();
    List<String> subject = path.subList(1, path.size());
    return request.method() == ConsulRequest.Method.GET
        && !request.token().isPresent()
        && APIS.contains(path.get(0))
        && !subject.equals(List.of("node", agent.node()))
        && !subject.equals(List.of("datacenters"));
  }

  private Pending<ConsulToken> choose(Function<ConsulRequest, Pending<ConsulResponse>> server) {
    Stream<ConsulToken> others = agent.readTokens().stream().filter(ConsulToken::isPresent);
    return firstThatSees(Stream.concat(Stream.of(ConsulToken.NONE), others).iterator(), server);
  }

  private Pending<ConsulToken> firstThatSees(
      Iterator<ConsulToken> tokens, Function<ConsulRequest, Pending<ConsulResponse>> server) {
    if (!tokens.hasNext()) {
      // None of the tokens works. Try again later, in case an operator grants the permissions.
      retryAt = clock.getAsLong() + RETRY.toNanos();
      return Pending.of(ConsulToken.NONE);
    }
    ConsulToken token = tokens.next();
    return server
        .apply(probe.with(token))
        .map(LookupToken::seesServers)
        .recover(e -> e.kind() == Kind.DENIED ? Pending.of(false) : Pending.failed(e))
        .then(
            sees -> {
              if (!sees) {
                return firstThatSees(tokens, server);
              }
              chosen = token;
              return Pending.of(token);
            });
  }

  private static boolean seesServers(ConsulResponse response) throws ConsulException {
    return response.json() instanceof JsonArray instances && !instances.isEmpty();
  }
}
