package io.paceline.sidecar.api;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.metrics.MetricFamily;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A constant of the type {@link MetricFamily}, with the name and type that a scrape gives it.
 *
 * @param name as in the scrape's {@code TYPE} line
 */
record DeclaredMetric(String name, String type, MetricFamily family) {
  /** The metrics of all classes whose name ends in {@code Metrics}, ordered by name. */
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

  /** Scrapes a sample, so that the rules for Prometheus' names exist only in the product. */
  private static DeclaredMetric of(MetricFamily family) {
    String[] tags =
        family.tags().values().stream()
            .map(values -> values.isEmpty() ? "+Inf" : values.get(0)) // also a valid bucket
            .toArray(String[]::new);
    List<Metric> sample = List.of(family.of(1, tags));
    String scrape = PrometheusScrape.reply("n", sample).body().utf8();
    String[] typeLine = scrape.substring(scrape.indexOf("# TYPE ")).split("\\s");
    return new DeclaredMetric(typeLine[2], typeLine[3], family);
  }

  /** The names that a query can select. */
  List<String> series() {
    return type.equals("histogram")
        ? List.of(name + "_bucket", name + "_count", name + "_sum")
        : List.of(name);
  }
}
