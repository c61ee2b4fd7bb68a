package io.paceline.catalog.internal.eligibility;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Creates test instances of the "web" service, one per node. */
public final class Instances {
  private Instances() {}

  public static ServiceEntry on(String node) {
    return on(node, builder -> builder);
  }

  public static ServiceEntry on(String node, UnaryOperator<InstanceBuilder> with) {
    ServiceInstance instance = with.apply(InstanceBuilder.of("web").node(node).port(80)).build();
    return ServiceEntry.of(instance, NodeEntry.builder(node, "192.0.2.1", "dc1").build());
  }

  public static ServiceEntry in(HealthStatus health, String node) {
    return on(
        node, b -> b.checkReports(List.of(CheckReport.builder("c", health).name("").build())));
  }

  public static ServiceEntry suspect(SuspicionLevel suspicion, String node) {
    ServiceEntry entry = on(node);
    return ServiceEntry.of(entry.instance(), entry.node(), suspicion);
  }

  public static ServiceEntry inZone(String zone, String node) {
    return on(node, b -> b.zone(zone));
  }

  public static List<ServiceEntry> many(int count) {
    List<ServiceEntry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      entries.add(on(String.format(Locale.ROOT, "n%04d", i)));
    }
    return entries;
  }

  /** Returns the selected nodes in order. */
  public static List<String> nodes(TrafficShares selection) {
    return nodes(selection.entries());
  }

  public static List<String> nodes(List<ServiceEntry> entries) {
    return entries.stream().map(entry -> entry.node().name()).toList();
  }
}
