package io.paceline.sidecar.api;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.internal.metrics.MetricFamily;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A service's diagnosis without its instances, as JSON. openapi.yaml describes the fields. */
record ServiceSummary(
    String service,
    String status,
    String verdict,
    long available,
    int total,
    Map<String, Integer> states,
    List<String> tags,
    List<String> failedMembers,
    List<String> troubledMembers,
    @Nullable String since) {
  private static final int MAX_NAMES = 32;

  static ServiceSummary of(ServiceDiagnosis diagnosis) {
    Map<String, Integer> states = new LinkedHashMap<>();
    diagnosis.states().forEach((state, count) -> states.put(state.text(), count));
    TreeSet<String> tags = new TreeSet<>();
    diagnosis.instances().forEach(instance -> tags.addAll(instance.entry().instance().tags()));
    List<InstanceDiagnosis> troubled =
        diagnosis.instances().stream().filter(InstanceDiagnosis::isProblem).toList();
    ServiceDiagnosis.Status status = diagnosis.status();
    List<ServiceHistory.Down> down =
        diagnosis.down().filter(any -> status == ServiceDiagnosis.Status.DOWN).stream().toList();
    return new ServiceSummary(
        diagnosis.service(),
        MetricFamily.word(status),
        diagnosis.verdict(),
        diagnosis.available(),
        diagnosis.instances().size(),
        states,
        first(tags.stream()),
        first(
            Stream.concat(
                down.stream().map(ServiceHistory.Down::node),
                troubled.stream()
                    .filter(InstanceDiagnosis::hasFailed)
                    .map(InstanceDiagnosis::member))),
        first(troubled.stream().filter(one -> !one.hasFailed()).map(InstanceDiagnosis::member)),
        Stream.concat(
                down.stream().map(ServiceHistory.Down::since),
                troubled.stream().map(InstanceDiagnosis::since).filter(Objects::nonNull))
            .max(Comparator.naturalOrder())
            .map(Instant::toString)
            .orElse(null));
  }

  static ServiceSummary absent(String service) {
    return of(
        new ServiceDiagnosis(
            service, Freshness.CURRENT, List.of(), Optional.empty(), Long.MAX_VALUE));
  }

  private static List<String> first(Stream<String> names) {
    return names.distinct().limit(MAX_NAMES).toList();
  }
}
