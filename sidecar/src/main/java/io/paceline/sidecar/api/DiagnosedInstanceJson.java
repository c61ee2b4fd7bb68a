package io.paceline.sidecar.api;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.http.internal.catalog.InstanceState;
import io.paceline.http.internal.health.CheckLists;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An instance's diagnosis as JSON. openapi.yaml describes the fields. */
record DiagnosedInstanceJson(
    String service,
    @SerializedName("ID") String id,
    String member,
    String nodeAddress,
    boolean local,
    String address,
    int port,
    String transport,
    List<String> tags,
    Map<String, String> meta,
    String zone,
    int weight,
    String state,
    boolean available,
    String since,
    boolean firstSight,
    @Nullable String nameProblem,
    String reason,
    List<String> remarks,
    List<CheckJson> checks) {

  /**
   * The result of a check.
   *
   * @param delayed whether the output may be minutes old, because an owner publishes a change of
   *     output alone that rarely
   */
  record CheckJson(String name, String state, String output, boolean ofNode, boolean delayed) {
    static CheckJson of(CheckReport check, boolean isLatest) {
      String output = InstanceDiagnosis.output(check);
      return new CheckJson(
          check.name(),
          InstanceState.of(check).text(),
          output,
          check.isNodeCheck(),
          !isLatest && !check.isMaintenance() && !output.isEmpty());
    }
  }

  /**
   * Converts a diagnosis.
   *
   * @param self the name of this agent
   * @param causes why members have failed
   */
  static DiagnosedInstanceJson of(
      InstanceDiagnosis diagnosis, String self, CheckLists outputs, Map<String, String> causes) {
    ServiceEntry entry = diagnosis.entry();
    ServiceInstance instance = entry.instance();
    Optional<String> cause = Optional.ofNullable(causes.get(diagnosis.member()));
    boolean isLocal = diagnosis.member().equals(self);
    List<CheckReport> checks =
        instance.checks().stream().map(check -> outputs.withLatestOutput(entry, check)).toList();
    return new DiagnosedInstanceJson(
        instance.service(),
        instance.id(),
        diagnosis.member(),
        entry.node().address(),
        isLocal,
        entry.address(),
        entry.port(),
        instance.transport().label(),
        instance.tags(),
        instance.meta(),
        instance.zone().orElse(""),
        diagnosis.weight(),
        diagnosis.state().text(),
        diagnosis.isAvailable(),
        diagnosis
            .since()
            .map(onset -> onset.at().truncatedTo(ChronoUnit.SECONDS).toString())
            .orElse(""),
        diagnosis.since().filter(Onset::isFirstSight).isPresent(),
        diagnosis.nameProblem().orElse(null),
        diagnosis.reason(checks, cause),
        diagnosis.remarks(cause),
        checks.stream().map(check -> CheckJson.of(check, isLocal)).toList());
  }
}
