package io.paceline.http.internal.catalog;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.eligibility.InstanceSelector;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.catalog.internal.eligibility.SelectionPolicy;
import io.paceline.catalog.internal.eligibility.SelectionPolicy.Locality;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.BlockingQueries;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Serves Paceline's extensions to the Consul API under {@code /v1/paceline/}. */
public final class PacelineApi {
  private final LocalAgent agent;
  private final BlockingQueries blocking;

  public PacelineApi(LocalAgent agent, BlockingQueries blocking) {
    this.agent = agent;
    this.blocking = blocking;
  }

  public void addTo(Router.Builder routes) {
    LoadingReads loading = new LoadingReads(agent);
    FederatedReads federated = new FederatedReads(agent);
    HttpHandler services =
        call ->
            blocking.answer(
                call, asked -> services(new CatalogRead(asked, agent)), now -> inputs(call, now));
    HttpHandler choose =
        call -> CompletableFuture.completedStage(choose(call, new CatalogRead(call, agent)));
    routes
        .get(
            "/v1/paceline/services",
            Permission.READ,
            federated.orElse(
                loading.ofNamed(services),
                call -> call.parameters("service"),
                (_, read) -> services(read)))
        .get(
            "/v1/paceline/choose/",
            Permission.READ,
            federated.orElse(
                loading.ofService(choose),
                call -> List.of(call.requireRest("service name")),
                PacelineApi::choose));
  }

  private static Object inputs(HttpCall call, CatalogSnapshot catalog) {
    List<String> names = call.parameters("service");
    return names.isEmpty()
        ? catalog.version()
        : names.stream().map(name -> CatalogRead.inputs(catalog, name)).toList();
  }

  /** Returns several services in one response. Consul needs one request per service. */
  private static HttpReply services(CatalogRead read) {
    List<ServiceEntry> entries = read.named();
    return read.replyOfNamed(entries, json(entries));
  }

  private static List<?> json(List<ServiceEntry> entries) {
    return CatalogRead.converted(entries, InstanceJson::of);
  }

  /**
   * Serves {@code /v1/paceline/choose/NAME}, which lists the instances eligible for traffic in the
   * order they should be tried. Unlike Consul's endpoints, which leave the choice to the client, it
   * applies the same selector as the Java API and DNS. Blocking queries are not supported, because
   * each request makes a new selection.
   */
  private static HttpReply choose(HttpCall call, CatalogRead read) {
    String name = call.requireRest("service name");
    SelectionPolicy policy = policy(call);
    List<ServiceEntry> chosen =
        InstanceSelector.select(read.service(name), policy, context(call, read))
            .shuffled(max(call), ThreadLocalRandom.current());
    return read.replyOfService(name, json(chosen));
  }

  /** Builds the selection policy. Locality applies only with {@code ?near} or {@code ?zone}. */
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

  /** Parses {@code ?max}, which is unlimited by default. */
  public static int max(HttpCall call) {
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
