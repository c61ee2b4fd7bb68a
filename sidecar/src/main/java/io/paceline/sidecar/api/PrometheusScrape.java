package io.paceline.sidecar.api;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.Metric;
import io.paceline.http.internal.routing.HttpReply;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Formats a metrics snapshot using the Prometheus client library. No other class uses the library,
 * so it is not loaded until the first scrape.
 */
final class PrometheusScrape {
  private static final double NANOS_PER_SECOND = 1e9;

  private final String node;

  private PrometheusScrape(String node) {
    this.node = node;
  }

  /** Returns the response to a scrape. Each series has the label {@code node}. */
  static HttpReply reply(String node, List<Metric> metrics) {
    PrometheusScrape scrape = new PrometheusScrape(node);
    List<MetricSnapshot> families =
        metrics.stream().collect(Collectors.groupingBy(Metric::name)).values().stream()
            .map(scrape::family)
            .toList();
    PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      writer.write(text, new MetricSnapshots(families));
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e); // unreachable
    }
    return HttpReply.of(
        200, Map.of("Content-Type", writer.getContentType()), Bytes.wrap(text.toByteArray()));
  }

  /** Builds the family for metrics that share a name, using Micrometer's naming convention. */
  private MetricSnapshot family(List<Metric> same) {
    Metric first = same.getFirst();
    String name = first.name().replace('.', '_');
    String help = first.description();
    return switch (first.kind()) {
      case COUNTER -> counter(CounterSnapshot.builder().name(name).help(help), same, 1);
      case COUNTER_NANOS ->
          counter(
              CounterSnapshot.builder().name(name + "_seconds").help(help), same, NANOS_PER_SECOND);
      case GAUGE ->
          name.endsWith("_info")
              ? info(InfoSnapshot.builder().name(name.replace("_info", "")).help(help), first)
              : gauge(GaugeSnapshot.builder().name(name).help(help), same);
      case BUCKET, SUM_NANOS ->
          histogram(HistogramSnapshot.builder().name(name + "_seconds").help(help), same);
    };
  }

  private MetricSnapshot counter(
      CounterSnapshot.Builder family, List<Metric> same, double divisor) {
    for (Metric metric : same) {
      family.dataPoint(
          CounterDataPointSnapshot.builder()
              .labels(labels(metric.tags()))
              .value(metric.value() / divisor)
              .build());
    }
    return family.build();
  }

  private MetricSnapshot gauge(GaugeSnapshot.Builder family, List<Metric> same) {
    for (Metric metric : same) {
      family.dataPoint(
          GaugeDataPointSnapshot.builder()
              .labels(labels(metric.tags()))
              .value((double) metric.value())
              .build());
    }
    return family.build();
  }

  private MetricSnapshot info(InfoSnapshot.Builder family, Metric metric) {
    return family.dataPoint(new InfoDataPointSnapshot(labels(metric.tags()))).build();
  }

  /**
   * Converts a histogram. Our buckets are cumulative and ascending, but the Prometheus client
   * expects per-bucket counts.
   */
  private MetricSnapshot histogram(HistogramSnapshot.Builder family, List<Metric> same) {
    HistogramDataPointSnapshot.Builder point = HistogramDataPointSnapshot.builder();
    ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
    long below = 0;
    for (Metric metric : same) {
      String bound = metric.tags().get("le");
      if (bound == null) {
        point.labels(labels(metric.tags())).sum(metric.value() / NANOS_PER_SECOND);
      } else {
        buckets.bucket(
            Double.parseDouble(bound.replace("+Inf", "Infinity")), metric.value() - below);
        below = metric.value();
      }
    }
    return family.dataPoint(point.classicHistogramBuckets(buckets.build()).build()).build();
  }

  private Labels labels(Map<String, String> tags) {
    Labels.Builder labels = Labels.builder().label("node", node);
    tags.forEach(labels::label);
    return labels.build();
  }
}
