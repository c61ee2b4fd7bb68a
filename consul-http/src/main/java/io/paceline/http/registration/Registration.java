package io.paceline.http.registration;

import com.google.gson.JsonObject;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.RegisteredCheck;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A service to register, still without a node, and its checks.
 *
 * @param source the input that both were parsed from; equal sources mean equal registrations
 */
public record Registration(ServiceInstance instance, List<HealthCheck> checks, JsonObject source) {
  public Registration {
    checks = List.copyOf(checks);
  }

  /**
   * Registers the service. As in Consul, existing checks that are not listed here are kept.
   *
   * @param replaced which of those checks to remove instead, by ID
   */
  public void applyTo(RegistryDraft draft, Predicate<String> replaced) {
    List<HealthCheck> all = new ArrayList<>();
    draft.service(instance.id()).ifPresent(before -> all.addAll(before.checks()));
    all.removeIf(old -> replaced.test(old.id()) || checkIds().anyMatch(old.id()::equals));
    for (HealthCheck check : checks) {
      requireOwnId(draft, RegisteredCheck.of(instance.id(), check));
      all.add(check);
    }
    draft.register(instance, all);
  }

  /** The IDs of the listed checks. */
  public Stream<String> checkIds() {
    return checks.stream().map(HealthCheck::id);
  }

  /** As in Consul, check IDs are unique within an agent, because an update carries only the ID. */
  public static void requireOwnId(RegistryDraft draft, RegisteredCheck check) {
    Stream.concat(draft.services().stream(), draft.service(RegisteredService.NODE).stream())
        .filter(service -> !service.key().equals(check.serviceId()))
        .filter(service -> service.checks().stream().anyMatch(c -> c.id().equals(check.id())))
        .findFirst()
        .ifPresent(
            owner -> {
              throw new IllegalArgumentException(
                  "check ID \"%s\" is already used by %s"
                      .formatted(
                          check.id(),
                          owner.key().isEmpty() ? "the node" : "service \"" + owner.key() + '"'));
            });
  }

  /** Removes any listed check, including maintenance, and returns whether it existed. */
  public static boolean removeCheck(RegistryDraft draft, String id) {
    List<String> owners =
        Stream.concat(draft.services().stream(), draft.service(RegisteredService.NODE).stream())
            .filter(owner -> owner.instance().externalNode().isEmpty())
            .filter(owner -> owner.instance().check(id).isPresent())
            .map(RegisteredService::key)
            .toList();
    for (String owner : owners) {
      draft.removeCheck(owner, id);
      draft.update(owner, old -> old.toBuilder().removeCheck(id).build());
    }
    return !owners.isEmpty();
  }
}
