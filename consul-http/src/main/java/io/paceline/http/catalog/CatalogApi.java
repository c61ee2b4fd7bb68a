package io.paceline.http.catalog;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.http.blocking.BlockingQueries;
import io.paceline.http.filter.ConsulFilters;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** {@code /v1/catalog/}: every node and service that the cluster shares. */
public final class CatalogApi {
  private final LocalAgent agent;
  private final BlockingQueries blocking;
  private final ImportingReads imports;

  public CatalogApi(LocalAgent agent, BlockingQueries blocking) {
    this.agent = agent;
    this.blocking = blocking;
    this.imports = new ImportingReads(agent);
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/catalog/datacenters", call -> CompletableFuture.completedStage(datacenters(call)));
    routes.get(
        "/v1/catalog/service/",
        imports.ofService(
            call ->
                blocking.answer(call, this::service, now -> CatalogRead.inputs(now, call.rest()))));
    routes.get(
        "/v1/catalog/nodes",
        imports.ofAll(
            call ->
                blocking.answer(call, this::nodes, now -> List.of(now.nodes(), now.remotes()))));
    get(routes, "/v1/catalog/services", this::services);
    get(routes, "/v1/catalog/node/", this::node);
    get(routes, "/v1/catalog/node-services/", this::nodeServices);
    for (String mesh : List.of("catalog/connect/", "health/connect/", "health/ingress/")) {
      get(routes, "/v1/" + mesh, this::meshInstances);
    }
  }

  /** A read that may show any part of the catalog. */
  private void get(Router.Builder routes, String path, Function<HttpCall, HttpReply> read) {
    routes.get(path, imports.ofAll(call -> blocking.answer(call, read, CatalogSnapshot::version)));
  }

  /**
   * The agent's own first, then those in its pool by name, then the linked ones in failover order.
   */
  HttpReply datacenters(HttpCall call) {
    TreeSet<String> others = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    others.addAll(agent.poolDatacenters().of(agent.catalog()));
    others.remove(agent.datacenter());
    List<String> ordered = new ArrayList<>(others);
    agent.catalog().remotes().stream()
        .map(RemoteDatacenter::name)
        .filter(name -> !others.contains(name))
        .forEach(ordered::add);
    return HttpReply.json(
        Json.bytes(
            call.has("pretty"),
            out -> {
              out.beginArray().value(agent.datacenter());
              for (String datacenter : ordered) {
                out.value(datacenter);
              }
              out.endArray();
            }));
  }

  /** None: the registration of a proxy or a gateway is rejected. */
  private HttpReply meshInstances(HttpCall call) {
    return new CatalogRead(call, agent).reply(out -> out.beginArray().endArray());
  }

  HttpReply nodes(HttpCall call) {
    CatalogRead read = new CatalogRead(call, agent);
    List<NodeEntry> nodes =
        read.nodes().stream().filter(ConsulFilters.of(call, ConsulFilters.NODE)).toList();
    return read.reply(out -> Json.array(out, nodes, ConsulJson::node));
  }

  /** Names and the tags that any of the instances has. */
  HttpReply services(HttpCall call) {
    CatalogRead read = new CatalogRead(call, agent);
    Map<String, TreeSet<String>> tagsByService = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    Predicate<ServiceEntry> filter = ConsulFilters.of(call, ConsulFilters.CATALOG_SERVICE);
    for (ServiceEntry entry : read.everything().stream().filter(filter).toList()) {
      tagsByService
          .computeIfAbsent(entry.instance().service(), name -> new TreeSet<>())
          .addAll(entry.instance().tags());
    }
    return read.reply(
        out -> {
          out.beginObject();
          for (Map.Entry<String, TreeSet<String>> service : tagsByService.entrySet()) {
            Json.strings(out, service.getKey(), service.getValue());
          }
          out.endObject();
        });
  }

  HttpReply service(HttpCall call) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing service name");
    }
    CatalogRead read = new CatalogRead(call, agent);
    List<ServiceEntry> entries =
        read.service(call.rest()).stream()
            .filter(ConsulFilters.of(call, ConsulFilters.CATALOG_SERVICE))
            .toList();
    return read.reply(out -> Json.array(out, entries, ConsulJson::catalogService));
  }

  /** One node with its services by id; {@code null} if there is no such node. */
  HttpReply node(HttpCall call) {
    CatalogRead read = new CatalogRead(call, agent);
    Optional<NodeEntry> node = nodeOf(call, read);
    if (node.isEmpty()) {
      return read.reply(out -> out.nullValue());
    }
    List<ServiceInstance> services = on(node.get(), call, read);
    return read.reply(
        out -> {
          out.beginObject();
          out.name("Node");
          ConsulJson.node(out, node.get());
          out.name("Services").beginObject();
          for (ServiceInstance instance : services) {
            out.name(ConsulJson.idAtNode(instance));
            ConsulJson.service(out, instance);
          }
          out.endObject().endObject();
        });
  }

  /** The same with the services in a list. */
  HttpReply nodeServices(HttpCall call) {
    CatalogRead read = new CatalogRead(call, agent);
    Optional<NodeEntry> node = nodeOf(call, read);
    if (node.isEmpty()) {
      return read.reply(
          out ->
              out.beginObject()
                  .name("Node")
                  .nullValue()
                  .name("Services")
                  .beginArray()
                  .endArray()
                  .endObject());
    }
    List<ServiceInstance> services = on(node.get(), call, read);
    return read.reply(
        out -> {
          out.beginObject();
          out.name("Node");
          ConsulJson.node(out, node.get());
          out.name("Services").beginArray();
          for (ServiceInstance instance : services) {
            ConsulJson.service(out, instance);
          }
          out.endArray().endObject();
        });
  }

  private static Optional<NodeEntry> nodeOf(HttpCall call, CatalogRead read) {
    if (call.rest().isEmpty()) {
      throw new HttpProblem(400, "Missing node name");
    }
    return read.catalog().node(call.rest()).filter(read::admits);
  }

  private static List<ServiceInstance> on(NodeEntry node, HttpCall call, CatalogRead read) {
    return SnapshotBuilder.instancesAt(read.catalog(), node.name()).stream()
        .map(ServiceEntry::instance)
        .filter(ConsulFilters.of(call, ConsulFilters.SERVICE))
        .toList();
  }
}
