package io.paceline.http.internal;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Recreates the catalog that Consul had when its responses were recorded. */
public final class ConsulFixture {
  public static final String SELF = "srv1";

  private ConsulFixture() {}

  public static FakeSource catalog() {
    FakeSource catalog = new FakeSource().node(node(SELF, "127.0.0.1", Map.of(), Map.of()));
    catalog.node(node("n1", "10.0.0.1", Map.of("rack", "r1"), wan("10.0.0.1", "198.51.100.1")));
    catalog.node(node("n2", "10.0.0.2", Map.of(), Map.of()));
    catalog.node(node("n3", "10.0.0.3", Map.of(), Map.of()));
    catalog.instance(
        InstanceBuilder.of("web")
            .id("webA")
            .node("n1")
            .address("10.0.0.5")
            .port(8080)
            .tags("v2", "blue")
            .meta(Map.of("version", "2"))
            .weights(Weights.of(10, 1))
            .build());
    catalog.instance(web("webB", "n1", 8081).tags("v1").build());
    catalog.instance(
        web("webC", "n2", 8082)
            .checkReports(List.of(check("c", HealthStatus.CRITICAL, "connection refused")))
            .build());
    catalog.instance(
        web("webD", "n3", 8083)
            .checkReports(List.of(check("d", HealthStatus.WARNING, "")))
            .build());
    return catalog.instance(InstanceBuilder.of("consul").node(SELF).port(18_300).build());
  }

  private static NodeEntry node(
      String name, String address, Map<String, String> meta, Map<String, String> tagged) {
    return NodeEntry.builder(name, address, "dc1").meta(meta).taggedAddresses(tagged).build();
  }

  private static Map<String, String> wan(String lan, String wan) {
    return new TreeMap<>(Map.of("lan", lan, "wan", wan));
  }

  private static InstanceBuilder web(String id, String node, int port) {
    return InstanceBuilder.of("web").id(id).node(node).port(port);
  }

  private static CheckReport check(String id, HealthStatus status, String output) {
    return CheckReport.builder(id, status).output(output).build();
  }
}
