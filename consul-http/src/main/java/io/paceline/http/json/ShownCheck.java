package io.paceline.http.json;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.NodeChecks;
import java.util.List;

/**
 * A check with its node and service. A node check has no service.
 *
 * @param interval a Go duration; known only for local checks
 * @param timeout a Go duration; known only for local checks
 */
public record ShownCheck(
    String node,
    String serviceId,
    String serviceName,
    List<String> serviceTags,
    CheckReport check,
    String interval,
    String timeout) {
  private static final CheckReport ALIVE =
      CheckReport.builder("serfHealth", HealthStatus.PASSING)
          .name("Serf Health Status")
          .output("Agent alive and reachable")
          .build();

  /** The {@code serfHealth} check. It passes for every member that is in the catalog. */
  public static ShownCheck serfHealth(String node) {
    return ofNode(node, ALIVE);
  }

  public static ShownCheck ofNode(String node, CheckReport check) {
    return new ShownCheck(node, "", "", List.of(), check, "", "");
  }

  public static ShownCheck of(ServiceEntry entry, CheckReport check) {
    return of(entry.instance(), check);
  }

  public static ShownCheck of(ServiceInstance instance, CheckReport check) {
    return check.isNodeCheck()
        ? ofNode(instance.node().orElseThrow(), NodeChecks.unmark(check))
        : new ShownCheck(
            instance.node().orElseThrow(),
            ConsulJson.idAtNode(instance),
            instance.service(),
            instance.tags(),
            check,
            "",
            "");
  }

  public boolean isOfNode() {
    return serviceId.isEmpty();
  }

  public ShownCheck withTimes(String every, String atMost) {
    return new ShownCheck(node, serviceId, serviceName, serviceTags, check, every, atMost);
  }
}
