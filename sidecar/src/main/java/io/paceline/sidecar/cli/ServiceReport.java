package io.paceline.sidecar.cli;

import static io.paceline.sidecar.cli.AgentJson.text;

import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import io.paceline.common.internal.validation.DisplayText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What {@code paceline why} prints for a service: the agent's diagnosis, and the result of the
 * {@link CallerPath}.
 *
 * @param connections the result for each instance that was tested
 */
record ServiceReport(
    JsonObject diagnosis,
    List<JsonObject> instances,
    Map<JsonObject, CallerPath.Result> connections) {

  static ServiceReport of(JsonObject diagnosis) {
    return new ServiceReport(diagnosis, AgentJson.objects(diagnosis.get("Instances")), Map.of());
  }

  /** Returns why there is nothing to report, if the agent knows nothing about the service. */
  Optional<String> whyEmpty() {
    String status = text(summary(), "Status");
    String service = text(summary(), "Service");
    if (instances.isEmpty() && status.equals("unknown")) {
      return Optional.of("the service " + verdict());
    }
    return status.equals("absent") && !diagnosis.has("LastMember")
        ? Optional.of("no service named \"%s\" is registered".formatted(service))
        : Optional.empty();
  }

  /** Returns the report with the results of connecting to the available instances. */
  ServiceReport testedFromHere(String agentHost) {
    List<JsonObject> available = instances.stream().filter(ServiceReport::isAvailable).toList();
    List<CallerPath.Result> results =
        new CallerPath(agentHost, text(diagnosis, "AgentAddress")).test(available);
    Map<JsonObject, CallerPath.Result> byInstance = new HashMap<>();
    for (int i = 0; i < results.size(); i++) {
      byInstance.put(available.get(i), results.get(i));
    }
    return new ServiceReport(diagnosis, instances, byInstance);
  }

  private JsonObject summary() {
    return diagnosis.getAsJsonObject("Summary");
  }

  private static boolean isAvailable(JsonObject instance) {
    return instance.get("Available").getAsBoolean();
  }

  private String verdict() {
    return text(summary(), "Service") + " " + text(summary(), "Verdict");
  }

  /** Returns the sentences of the conclusion, without their periods. */
  private List<String> conclusion() {
    List<String> sentences = new ArrayList<>();
    for (JsonObject instance : instances) {
      CallerPath.Result result = connections.get(instance);
      if (result != null && result.isFailure()) {
        sentences.add(
            "%s on %s %s, but %s %s"
                .formatted(
                    text(instance, "ID"),
                    text(instance, "Member"),
                    passesChecks(instance) ? "passes its check" : "is in DNS",
                    ServicesCommand.address(instance),
                    result.finding()));
      }
    }
    // The agent's verdict would call the service healthy.
    sentences.add(
        0,
        sentences.isEmpty()
            ? verdict()
            : "DNS returns %s of %s instances of %s"
                .formatted(
                    text(summary(), "Available"), instances.size(), text(summary(), "Service")));
    if (diagnosis.has("TagProblems")) {
      AgentJson.texts(diagnosis, "TagProblems")
          .forEach(problem -> sentences.add("Note that " + problem));
    }
    JsonObject catalog = diagnosis.getAsJsonObject("Catalog");
    if (text(catalog, "State").equals("stale")) {
      sentences.add("The list of instances may be out of date: " + text(catalog, "Reason"));
    }
    return sentences;
  }

  private static boolean passesChecks(JsonObject instance) {
    return text(instance, "State").equals("passing")
        && !instance.getAsJsonArray("Checks").isEmpty();
  }

  private record Row(
      @SerializedName("ID") String id,
      String node,
      String address,
      String status,
      boolean available,
      String connection,
      String since,
      boolean firstSight,
      String reason) {}

  private List<Row> rows() {
    return instances.stream()
        .map(
            instance ->
                new Row(
                    text(instance, "ID"),
                    text(instance, "Member"),
                    ServicesCommand.address(instance),
                    text(instance, "State"),
                    isAvailable(instance),
                    connections.containsKey(instance) ? connections.get(instance).word() : "",
                    text(instance, "Since"),
                    Overview.isFirstSight(instance),
                    text(instance, "Reason")))
        .toList();
  }

  private record Json(List<Row> instances, String conclusion, List<String> agentReports) {}

  String toJson(List<String> agentReports) {
    return AgentJson.write(new Json(rows(), String.join(". ", conclusion()), agentReports));
  }

  String toText() {
    Table table =
        new Table("ID", "NODE", "ADDRESS", "DNS", "CONNECTION", "STATUS", "SINCE", "REASON");
    for (Row row : rows()) {
      table.row(
          row.id(),
          row.node(),
          row.address(),
          row.available() ? "yes" : "no",
          row.connection(),
          row.status(),
          row.since() + (row.firstSight() ? " (first seen)" : ""),
          row.reason());
    }
    List<String> sentences = conclusion();
    if (instances.stream().anyMatch(ServiceReport::hasDelayedOutput)) {
      sentences.add("The check output of other hosts may be several minutes old");
    }
    return (instances.isEmpty() ? "" : table + "\n")
        + sentences.stream()
            .map(sentence -> DisplayText.line(sentence) + ".")
            .collect(Collectors.joining("\n"));
  }

  private static boolean hasDelayedOutput(JsonObject instance) {
    return AgentJson.objects(instance.get("Checks")).stream()
        .anyMatch(
            check ->
                check.get("Delayed").getAsBoolean() && !text(check, "State").equals("passing"));
  }
}
