package io.paceline.consul.mapping;

import com.google.gson.JsonElement;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.json.HealthEntryJson;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The instances in a response of {@code /v1/health/service/:name}. Of a check, only what matters to
 * a caller is kept: not the output, which would make an entry differ at every run of the check, and
 * not the indexes.
 */
public final class HealthAnswer {
  private static final Logger log = LoggerFactory.getLogger(HealthAnswer.class);

  /** More instances of one service than any DNS answer or load balancer takes. */
  public static final int INSTANCES_MAX = 100_000;

  private HealthAnswer() {}

  public static List<ServiceEntry> parse(JsonElement answer) throws ConsulException {
    if (!answer.isJsonArray() || answer.getAsJsonArray().size() > INSTANCES_MAX) {
      throw new ConsulException(Kind.BAD_RESPONSE, "not a list of service entries");
    }
    List<ServiceEntry> entries = new ArrayList<>();
    for (JsonElement element : answer.getAsJsonArray()) {
      try {
        entries.add(entry(ConsulJson.readResponse(element, HealthEntryJson.class)));
      } catch (IllegalArgumentException e) {
        // Consul validates little. One invalid instance must not hide the others.
        log.debug("ignoring an instance in Consul's catalog: {}", e.getMessage());
      }
    }
    return entries;
  }

  private static ServiceEntry entry(HealthEntryJson json) {
    NodeEntry node = json.node().toEntry();
    List<CheckReport> checks = json.checks().stream().map(CheckJson::toReport).toList();
    return ServiceEntry.of(
        ServiceMeta.toInstance(json.service()).node(node.name()).checks(checks).build(), node);
  }
}
