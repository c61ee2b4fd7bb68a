package io.paceline.sidecar.api;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A {@link MetricFamily} constant, with its name and type as they appear in a Prometheus scrape.
 *
 * @param name the name in the scrape's {@code TYPE} line
 */
record DeclaredMetric(String name, String type, MetricFamily family) {
  /** All metrics declared in classes whose names end in {@code Metrics}, sorted by name. */
  static final List<DeclaredMetric> ALL = find();

  private static List<DeclaredMetric> find() {
    List<DeclaredMetric> all = new ArrayList<>();
    ClassFileImporter importer =
        new ClassFileImporter().withImportOption(file -> file.contains("Metrics.class"));
    for (JavaClass owner : importer.importPackages("io.paceline")) {
      for (Field field : owner.reflect().getDeclaredFields()) {
        if (field.getType() == MetricFamily.class) {
          all.add(of(read(field)));
        }
      }
    }
    return all.stream().sorted(Comparator.comparing(DeclaredMetric::name)).toList();
  }

  private static MetricFamily read(Field constant) {
    try {
      constant.setAccessible(true);
      return (MetricFamily) constant.get(null);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot read " + constant, e);
    }
  }

  /**
   * Derives the name and type from a sample scrape, to avoid duplicating the Prometheus naming
   * rules in test code.
   */
  private static DeclaredMetric of(MetricFamily family) {
    String[] tags =
        family.tags().values().stream()
            // +Inf is also valid as a bucket bound.
            .map(values -> values.isEmpty() ? "+Inf" : values.get(0))
            .toArray(String[]::new);
    List<Metric> sample = List.of(family.of(1, tags));
    String scrape = PrometheusScrape.reply("n", sample).body().utf8();
    String[] typeLine = scrape.substring(scrape.indexOf("# TYPE ")).split("\\s");
    return new DeclaredMetric(typeLine[2], typeLine[3], family);
  }

  /** Returns the series names that PromQL queries can use for this metric. */
  List<String> series() {
    return type.equals("histogram")
        ? List.of(name + "_bucket", name + "_count", name + "_sum")
        : List.of(name);
  }
}
