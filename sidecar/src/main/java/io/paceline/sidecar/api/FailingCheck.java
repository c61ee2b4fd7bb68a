package io.paceline.sidecar.api;

import io.paceline.http.internal.catalog.InstanceState;
import io.paceline.sidecar.api.DiagnosedInstanceJson.CheckJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node check that is critical or has a warning, as JSON. openapi.yaml describes the fields. */
record FailingCheck(
    String node, String name, String state, @Nullable String since, boolean firstSight) {

  /**
   * Returns the failing node checks. Maintenance is intended, so it is not among them.
   *
   * @param failed the failed members, whose checks in Consul only repeat that they have failed
   */
  static List<FailingCheck> all(
      Diagnoser.Evidence evidence, ServiceHistory history, Set<String> failed) {
    List<FailingCheck> checks = new ArrayList<>();
    for (HostJson host : HostJson.withFailingChecks(evidence)) {
      for (CheckJson check : host.checks()) {
        InstanceState state = InstanceState.valueOf(check.state().toUpperCase(Locale.ROOT));
        if (state.isProblem() && !failed.contains(host.name())) {
          Optional<Onset> since =
              history.onset(new StateTimes.CheckKey(host.name(), check.name()), state);
          checks.add(
              new FailingCheck(
                  host.name(),
                  check.name(),
                  check.state(),
                  since.map(onset -> onset.at().toString()).orElse(null),
                  since.filter(Onset::isFirstSight).isPresent()));
        }
      }
    }
    return checks;
  }
}
