package io.paceline.sidecar.agent;

import static io.paceline.gossip.internal.metrics.MetricFamily.counter;

import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/** Exposes the HTTP server's responses and faults as metrics. Thread-safe. */
final class HttpMetrics {
  private static final MetricFamily FAULTS =
      counter(
              "paceline.http.faults",
              "Errors on the HTTP port. The kind label is a phrase such as 'request refused: no"
                  + " known token'. Each label value appears only after that error first occurs."
                  + " A value that begins with 'bug:' indicates a bug in Paceline.")
          .tag("kind");

  private static final MetricFamily RESPONSES =
      counter("paceline.http.responses", "HTTP API responses, grouped by status class.")
          .tag("status", "2xx", "3xx", "4xx", "5xx");

  private final AtomicLongArray byStatusClass = new AtomicLongArray(6);

  /** Wraps a handler to count its responses. */
  HttpHandler counting(HttpHandler handler) {
    return call -> handler.handle(call).thenApply(this::count);
  }

  private HttpReply count(HttpReply reply) {
    byStatusClass.incrementAndGet(Math.min(5, reply.status() / 100));
    return reply;
  }

  List<Metric> of(Faults faults) {
    List<Metric> metrics = new ArrayList<>();
    for (int statusClass = 2; statusClass <= 5; statusClass++) {
      metrics.add(RESPONSES.of(byStatusClass.get(statusClass), statusClass + "xx"));
    }
    faults.counts().forEach((kind, count) -> metrics.add(FAULTS.of(count, kind)));
    return metrics;
  }
}
