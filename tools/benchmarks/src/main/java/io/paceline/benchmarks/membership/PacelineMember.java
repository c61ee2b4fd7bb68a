package io.paceline.benchmarks.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.paceline.Paceline;
import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;

/**
 * Runs embedded members for the membership benchmarks. All members register a shared service and
 * report its instances as their view of the cluster. To measure propagation, a member registers a
 * new instance and each member reports when it sees it. See {@code harness/cluster.py} for the
 * arguments and the input and output formats.
 */
public final class PacelineMember {
  private static final String MEMBERS = "members";
  private static final String CHANGES = "changes";

  private PacelineMember() {}

  public static void main(String[] args) throws IOException {
    Map<String, Paceline> members = new HashMap<>();
    for (String name : List.of(args).subList(2, args.length)) {
      members.put(name, start(name, args[0], args[1].split(",", -1)));
    }
    for (Scanner input = new Scanner(System.in, UTF_8); input.hasNext(); ) {
      requireNonNull(members.get(input.next())).register(instance(CHANGES, input.next()));
    }
  }

  private static Paceline start(String name, String bind, String[] seeds) throws IOException {
    Paceline member =
        Paceline.builder()
            .node(name.replaceAll("\\W", "-"))
            .bind(bind + name.substring(name.indexOf(':')))
            .advertise(name)
            .allowUnencrypted(true)
            .join(seeds)
            .start();
    member.catalog().watch(MEMBERS, event -> printView(name, member));
    member.catalog().watch(CHANGES, event -> printChange(name, event));
    member.register(instance(MEMBERS, name));
    return member;
  }

  private static ServiceInstance instance(String service, String id) {
    return ServiceInstance.builder(service).id(id).port(80).build();
  }

  private static void printView(String name, Paceline member) {
    System.out.println(
        member.catalog().lookup(MEMBERS).entries().stream()
            .map(ServiceEntry::instance)
            .filter(instance -> instance.health() != HealthStatus.CRITICAL)
            .map(ServiceInstance::id)
            .collect(joining(" ", "view " + name + " ", "")));
  }

  private static void printChange(String name, CatalogEvent event) {
    if (event instanceof CatalogEvent.Registered registered) {
      System.out.println("saw " + name + " " + registered.entry().instance().id());
    }
  }
}
