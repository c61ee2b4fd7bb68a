package io.paceline.http.catalog;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * {@code /v1/paceline/targets}: instances in the format of Prometheus' {@code http_sd_configs}.
 * Each instance has its own labels and so forms its own group. Label names match those of {@code
 * consul_sd_configs}, so existing relabelling rules keep working.
 */
public final class PrometheusTargetsApi {
  private static final String LABEL = "__meta_consul_";

  private final LocalAgent agent;

  public PrometheusTargetsApi(LocalAgent agent) {
    this.agent = agent;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/targets",
        new ImportingReads(agent).ofAll(call -> CompletableFuture.completedStage(targets(call))));
  }

  /** All services, or those in {@code ?service=}. Instances without a port are omitted. */
  HttpReply targets(HttpCall call) {
    CatalogRead read = new CatalogRead(call, agent);
    HealthStatus worst = CatalogRead.passing(call) ? HealthStatus.PASSING : HealthStatus.CRITICAL;
    List<ServiceEntry> entries =
        read.named().stream()
            .filter(read::admitsEntry)
            .filter(ServiceFilter.atLeast(worst))
            .filter(entry -> entry.instance().port() > 0)
            .toList();
    return read.reply(out -> Json.array(out, entries, PrometheusTargetsApi::group));
  }

  private static void group(JsonWriter out, ServiceEntry entry) throws IOException {
    ServiceInstance instance = entry.instance();
    String host = entry.address();
    out.beginObject();
    out.name("targets").beginArray();
    out.value(HostAndPort.of(host, instance.port()).toString());
    out.endArray();
    out.name("labels").beginObject();
    out.name(LABEL + "dc").value(entry.node().datacenter());
    out.name(LABEL + "node").value(entry.node().name());
    out.name(LABEL + "address").value(entry.node().address());
    out.name(LABEL + "service").value(instance.service());
    out.name(LABEL + "service_id").value(ConsulJson.idAtNode(instance));
    out.name(LABEL + "health").value(instance.health().text());
    out.name(LABEL + "tags").value("," + String.join(",", instance.tags()) + ",");
    metadata(out, "metadata_", entry.node().meta());
    metadata(out, "service_metadata_", instance.meta());
    out.endObject();
    out.endObject();
  }

  /** Replaces invalid characters in label names with underscores, as Prometheus does. */
  private static void metadata(JsonWriter out, String kind, Map<String, String> meta)
      throws IOException {
    for (Map.Entry<String, String> one : meta.entrySet()) {
      out.name(LABEL + kind + one.getKey().replaceAll("[^a-zA-Z0-9_]", "_")).value(one.getValue());
    }
  }
}
