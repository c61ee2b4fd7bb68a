package io.paceline.http.catalog;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.selection.Locality;
import io.paceline.catalog.selection.SelectionContext;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.catalog.selection.Selector;
import io.paceline.http.json.Json;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * {@code /v1/paceline/choose/NAME}: the instances eligible for traffic, in the order to try them.
 * It uses the same selector as the Java API and DNS. Consul's endpoints return every instance and
 * leave the choice to the client.
 *
 * <p>Each request makes a new selection, so blocking queries are not supported.
 */
public final class ChoiceApi {
  private final LocalAgent agent;

  public ChoiceApi(LocalAgent agent) {
    this.agent = agent;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/choose/",
        new ImportingReads(agent)
            .ofService(call -> true, call -> CompletableFuture.completedFuture(choose(call))));
  }

  private HttpReply choose(HttpCall call) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing service name");
    }
    SelectionPolicy policy = policy(call);
    CatalogRead read =
        new CatalogRead(call, agent)
            .withFailover(call.rest(), ServiceFilter.atLeast(policy.worstHealth()));
    List<ServiceEntry> chosen =
        Selector.select(read.service(call.rest()), policy, context(call, read))
            .shuffled(max(call), ThreadLocalRandom.current());
    return read.reply(
        out ->
            Json.array(
                out, chosen, (json, entry) -> PacelineApi.instance(json, entry, read.isRemote())));
  }

  /** A client that gives no location gets instances from any location. */
  private static SelectionPolicy policy(HttpCall call) {
    SelectionPolicy policy =
        CatalogRead.passing(call)
            ? SelectionPolicy.builder().worstHealth(HealthStatus.PASSING).build()
            : SelectionPolicy.DEFAULT;
    if (call.has("near") && call.has("zone")) {
      throw new HttpProblem(400, "?near and ?zone are mutually exclusive");
    }
    if (call.has("near")) {
      return policy.toBuilder().locality(Locality.SHORTEST_ROUND_TRIP).build();
    }
    return call.has("zone") ? policy.toBuilder().locality(Locality.SAME_ZONE).build() : policy;
  }

  private static SelectionContext context(HttpCall call, CatalogRead read) {
    return SelectionContext.builder(Instant.now())
        .zone(call.parameter("zone").orElse(""))
        .roundTrips(read.roundTrips())
        .build();
  }

  private static int max(HttpCall call) {
    String text = call.parameter("max").orElse("");
    if (text.isEmpty()) {
      return Integer.MAX_VALUE;
    }
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw new HttpProblem(400, "?max must be a number above 0, not \"" + text + "\"");
    }
    return Integer.parseInt(text);
  }
}
