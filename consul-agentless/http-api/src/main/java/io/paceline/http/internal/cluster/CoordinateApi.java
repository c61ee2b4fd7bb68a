package io.paceline.http.internal.cluster;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.snapshot.NodePlaceholder;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.validation.Names;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.Ignored;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.BlockingQueries;
import io.paceline.http.internal.blocking.LatestInput;
import io.paceline.http.internal.catalog.CatalogRead;
import io.paceline.http.internal.catalog.LoadingReads;
import io.paceline.http.internal.local.Datacenters;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.registration.ScopedRegistry;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Serves network coordinates under {@code /v1/coordinate/}. Each member computes its own
 * coordinate. An external node's coordinate is set by a client and stored in its {@link
 * NodePlaceholder} metadata.
 */
public final class CoordinateApi {
  private static final String META_KEY = "coordinate";
  private static final int DIMENSIONS = 8;

  private final LocalAgent agent;
  private final DefaultGossipNode node;
  private final BlockingQueries blocking;
  private final LatestInput inputs = new LatestInput();
  private volatile Set<String> measured;

  public CoordinateApi(LocalAgent agent, DefaultGossipNode node, BlockingQueries blocking) {
    this.agent = agent;
    this.node = node;
    this.blocking = blocking;
    this.measured = Set.of(agent.name());
    node.watchCoordinates(this::onMeasured, SharedThreads.EXECUTOR);
  }

  private void onMeasured(Set<String> members) {
    measured = members;
    blocking.onChange();
  }

  public void addTo(Router.Builder routes) {
    HttpHandler read = new LoadingReads(agent).ofAll(this::read);
    routes
        .get("/v1/coordinate/nodes", Permission.READ, read)
        .get("/v1/coordinate/node/", Permission.READ, read)
        .put("/v1/coordinate/update", Permission.OPERATE, this::update);
  }

  /** Adds the endpoint that lists the members' coordinates, even if Consul's API is forwarded. */
  public void addOwnRoutes(Router.Builder routes) {
    routes.get(
        "/v1/paceline/coordinates", Permission.READ, new LoadingReads(agent).ofAll(this::read));
  }

  /**
   * Lists the network coordinates. Because coordinates change on every probe, the query index
   * tracks only which members have a coordinate.
   */
  private CompletionStage<HttpReply> read(HttpCall call) {
    return blocking
        .answer(
            call,
            this::indexedContent,
            catalog ->
                inputs.token(List.of(catalog.nodes(), catalog.freshness(), measured, external())))
        .thenCompose(
            indexed ->
                node.coordinates()
                    .thenApply(members -> reply(call, members).withHeaders(indexed.headers())));
  }

  private HttpReply indexedContent(HttpCall call) {
    CatalogRead read = new CatalogRead(call, agent);
    Map<Boolean, List<String>> names =
        read.nodes().stream()
            .map(NodeEntry::name)
            .collect(Collectors.partitioningBy(measured::contains));
    return read.reply(names + " " + external());
  }

  private HttpReply reply(HttpCall call, Map<String, Coordinate> members) {
    CatalogRead read = new CatalogRead(call, agent);
    Map<String, Coord> visible = external();
    members.forEach((name, at) -> visible.put(name, Coord.of(at)));
    // Consul's catalog has a member's node under another name, or not at all.
    CatalogSnapshot gossip = node.catalog().snapshot();
    visible.keySet().removeIf(name -> gossip.node(name).filter(read::admits).isEmpty());
    if (!call.rest().isEmpty()) {
      visible.keySet().removeIf(name -> !Names.equal(name, call.rest()));
      if (visible.isEmpty()) {
        throw new HttpProblem(404, "no coordinate is known for node \"" + call.rest() + '"');
      }
    }
    return HttpReply.json(
        call,
        visible.entrySet().stream()
            .map(at -> new NodeCoord(at.getKey(), "", at.getValue()))
            .toList());
  }

  private Map<String, Coord> external() {
    Map<String, Coord> coordinates = new TreeMap<>();
    for (ServiceInstance record : agent.registry().registrations()) {
      String stored = record.meta().get(META_KEY);
      if (stored != null && NodePlaceholder.is(record)) {
        coordinates.put(
            record.node().orElseThrow(), ConsulJson.readRequest(Bytes.utf8(stored), Coord.class));
      }
    }
    return coordinates;
  }

  private CompletionStage<HttpReply> update(HttpCall call) {
    Datacenters.requireLocal(call, agent);
    NodeCoord request = ConsulJson.readRequest(call.body(), NodeCoord.class);
    int dimensions = request.coord().vec().size();
    if (dimensions != DIMENSIONS) {
      throw new HttpProblem(400, "Vec must have " + DIMENSIONS + " numbers, has " + dimensions);
    }
    String node = request.node();
    Map<String, String> meta = Map.of(META_KEY, ConsulJson.write(request.coord()));
    String id = NodePlaceholder.id(node);
    return new ScopedRegistry(agent.registry(), call)
        .change(
            transaction -> {
              if (transaction
                  .service(id)
                  .map(RegisteredService::instance)
                  .filter(NodePlaceholder::is)
                  .isEmpty()) {
                throw new HttpProblem(
                    409, "node \"" + node + "\" is not an external node of this agent");
              }
              transaction.update(id, record -> record.toBuilder().meta(meta).build());
              return HttpReply.empty();
            })
        .whenComplete((_, _) -> blocking.onChange());
  }

  @Ignored(unknownFields = true)
  private record NodeCoord(String node, String segment, Coord coord) {}

  @Ignored(unknownFields = true)
  private record Coord(List<Double> vec, double error, double adjustment, double height) {
    static Coord of(Coordinate at) {
      return new Coord(
          Arrays.stream(at.vector().toArray()).boxed().toList(),
          at.error(),
          at.adjustment(),
          at.height());
    }
  }
}
