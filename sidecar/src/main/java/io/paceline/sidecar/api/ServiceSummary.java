package io.paceline.sidecar.api;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.internal.metrics.MetricFamily;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    boolean causedByHosts,
    boolean stale,
    @Nullable String since,
    boolean firstSight) {
  private static final int MAX_NAMES = 32;

  static ServiceSummary of(ServiceDiagnosis diagnosis) {
    Map<String, Integer> states = new LinkedHashMap<>();
    diagnosis.states().forEach((state, count) -> states.put(state.text(), count));
    TreeSet<String> tags = new TreeSet<>();
    diagnosis.instances().forEach(instance -> tags.addAll(instance.entry().instance().tags()));
    List<InstanceDiagnosis> troubled =
        diagnosis.instances().stream().filter(InstanceDiagnosis::isProblem).toList();
    List<ServiceHistory.Down> down = diagnosis.outage().stream().toList();
    Optional<Onset> since =
        Stream.concat(
                down.stream().map(last -> Onset.observed(last.since())),
                troubled.stream().flatMap(InstanceDiagnosis::problemOnsets))
            .min(Onset.OLDEST_FIRST);
    return new ServiceSummary(
        diagnosis.service(),
        MetricFamily.word(diagnosis.status()),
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
        diagnosis.suffersOnlyFromHosts(),
        !diagnosis.freshness().isCurrent(),
        since.map(onset -> onset.at().toString()).orElse(null),
        since.filter(Onset::isFirstSight).isPresent());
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
