package io.paceline.consul.internal.json;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import java.util.List;

/**
 * The body of {@code PUT /v1/paceline/lease}. Contains an instance and the results of its
 * in-process health checks.
 */
public record LeaseJson(ServiceJson service, List<CheckJson> checks) {
  /** Returns the JSON representation of an instance and its checks. */
  public static LeaseJson of(ServiceInstance instance) {
    return new LeaseJson(
        ServiceJson.of(instance),
        instance.checks().stream()
            .map(check -> CheckJson.forServers("", instance.id(), instance.service(), check))
            .toList());
  }

  /**
   * Returns the instance, with no node assigned.
   *
   * @throws IllegalArgumentException if a field is invalid; the message names the field and its
   *     value
   */
  public ServiceInstance toInstance() {
    List<CheckReport> results = checks.stream().map(LeaseJson::toReport).toList();
    return service.toInstanceWithExtras().checkReports(results).build();
  }

  /**
   * Converts a check, keeping its type unless the agent would act on it. Otherwise, an application
   * could add checks to the agent's node, and its maintenance would outlast its next registration.
   */
  private static CheckReport toReport(CheckJson json) {
    CheckReport untyped = json.toRegisteredReport();
    CheckReport typed = untyped.toBuilder().type(requireNonNullElse(json.type(), "")).build();
    return typed.isNodeCheck() || typed.isMaintenance() ? untyped : typed;
  }
}
