package io.paceline.sidecar.agent;

import static java.util.stream.Collectors.joining;

import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.registry.RegistryDryRun;
import io.paceline.catalog.internal.registry.RegistryTransaction;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.replication.LogDryRun;
import io.paceline.http.internal.registration.Registration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the service files define together.
 *
 * @param services the services by ID, each with all of its checks
 * @param serviceFiles the file of each service, by ID
 * @param checkFiles the file of each check that is defined outside of a service, by ID
 */
record Definitions(
    Map<String, Registration> services,
    List<HealthCheck> nodeChecks,
    Map<String, Path> serviceFiles,
    Map<String, Path> checkFiles) {

  /**
   * The change that registers a service or a node check. The agent and {@code validate} both apply
   * these, so they cannot disagree.
   *
   * @param failure begins the message if the change is refused, and names the files
   */
  record Step(String failure, Consumer<RegistryTransaction> change) {}

  /**
   * Returns the step for a service.
   *
   * @param isFromFile matches the IDs of the registered checks that the definition replaces
   */
  Step step(Registration service, Predicate<String> isFromFile) {
    String id = service.instance().id();
    String files =
        Stream.concat(
                Stream.ofNullable(serviceFiles.get(id)),
                service.checkIds().flatMap(check -> Stream.ofNullable(checkFiles.get(check))))
            .distinct()
            .map(Path::toString)
            .collect(joining(", "));
    return new Step(
        files + ": could not register " + id,
        transaction -> service.reconcile(transaction, isFromFile));
  }

  /** Returns the step for a node check. */
  Step step(HealthCheck check) {
    return new Step(
        checkFiles.get(check.id()) + ": could not register check " + check.id(),
        transaction -> {
          RegisteredService node = transaction.service(RegisteredService.NODE).orElseThrow();
          Registration.requireOwnId(transaction, new RegisteredCheck(node.key(), check));
          transaction.putCheck(node.key(), Registration.runningOr(check, node));
        });
  }

  /** Returns a message for each definition that a member with no other services would refuse. */
  List<String> refusals(GossipConfig member) {
    RegistryDryRun registry =
        new RegistryDryRun(
            member.node(), member.serviceValidator(), new LogDryRun(member.node())::change);
    List<Step> steps = new ArrayList<>();
    services.values().forEach(service -> steps.add(step(service, _ -> true)));
    nodeChecks.forEach(check -> steps.add(step(check)));
    List<String> refusals = new ArrayList<>();
    for (Step step : steps) {
      try {
        registry.change(Origin.Kind.FILE, step.change());
      } catch (IllegalArgumentException e) {
        refusals.add(step.failure() + ": " + e.getMessage());
      }
    }
    return refusals;
  }
}
