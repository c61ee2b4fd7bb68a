package io.paceline.http.catalog;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.http.blocking.BlockingQueries;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.io.IOException;
import java.util.List;

/** {@code /v1/paceline/}: endpoints that Consul's API lacks. */
public final class PacelineApi {
  private final LocalAgent agent;
  private final BlockingQueries blocking;

  public PacelineApi(LocalAgent agent, BlockingQueries blocking) {
    this.agent = agent;
    this.blocking = blocking;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/services",
        new ImportingReads(agent)
            .ofAll(call -> blocking.answer(call, this::services, CatalogSnapshot::version)));
  }

  /** Instances of many services in one answer; Consul needs a request per service for that. */
  HttpReply services(HttpCall call) {
    CatalogRead read = new CatalogRead(call, agent);
    List<ServiceEntry> entries = read.named();
    return read.reply(
        out -> Json.array(out, entries, (json, entry) -> instance(json, entry, read.isRemote())));
  }

  public static void instance(JsonWriter out, ServiceEntry entry, boolean remote)
      throws IOException {
    ServiceInstance instance = entry.instance();
    out.beginObject();
    out.name("Service").value(instance.service());
    out.name("ID").value(instance.id());
    out.name("Node").value(entry.node().name());
    out.name("Address").value(entry.address());
    out.name("Port").value(instance.port());
    out.name("Transport").value(instance.transport().label());
    Json.strings(out, "Tags", instance.tags());
    ConsulJson.attributes(out, "Attributes", instance.attributes());
    Json.strings(out, "Meta", instance.meta());
    out.name("Status").value(instance.health().text());
    out.name("Suspect").value(entry.suspect());
    if (remote) {
      out.name("Datacenter").value(entry.node().datacenter());
      out.name("Stale").value(entry.isStale());
    }
    ConsulJson.preferences(out, "", instance);
    out.endObject();
  }
}
