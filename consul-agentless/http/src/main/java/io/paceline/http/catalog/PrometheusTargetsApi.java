package io.paceline.http.catalog;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.json.ServiceJson;
import io.paceline.http.access.Right;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.util.LinkedHashMap;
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
        Right.READ,
        new ImportingReads(agent).ofNamed(call -> CompletableFuture.completedStage(targets(call))));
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
    return read.replyOfNamed(entries, entries.stream().map(PrometheusTargetsApi::group).toList());
  }

  private record Group(
      @SerializedName("targets") List<String> targets,
      @SerializedName("labels") Map<String, String> labels) {}

  private static Group group(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    Map<String, String> labels = new LinkedHashMap<>();
    labels.put(LABEL + "dc", entry.node().datacenter());
    labels.put(LABEL + "node", entry.node().name());
    labels.put(LABEL + "address", entry.node().address());
    labels.put(LABEL + "service", instance.service());
    labels.put(LABEL + "service_id", ServiceJson.idAtNode(instance));
    labels.put(LABEL + "health", instance.health().text());
    labels.put(LABEL + "tags", "," + String.join(",", instance.tags()) + ",");
    metadata(labels, "metadata_", entry.node().meta());
    metadata(labels, "service_metadata_", instance.meta());
    return new Group(List.of(HostAndPort.of(entry.address(), instance.port()).toString()), labels);
  }

  /** Replaces invalid characters in label names with underscores, as Prometheus does. */
  private static void metadata(Map<String, String> labels, String kind, Map<String, String> meta) {
    for (Map.Entry<String, String> one : meta.entrySet()) {
      labels.put(LABEL + kind + one.getKey().replaceAll("[^a-zA-Z0-9_]", "_"), one.getValue());
    }
  }
}
