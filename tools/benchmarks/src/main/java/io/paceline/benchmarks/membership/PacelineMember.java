package io.paceline.benchmarks.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MembershipEvent.Kind;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs embedded members for the membership benchmarks. Each member registers a service, as an
 * application would, and reports its member list after every membership event, and the number of
 * the service's instances when it changes. To measure propagation, a member registers a new
 * instance and each member reports when it sees it. See {@code harness/cluster.py} for the
 * arguments and the input and output formats.
 */
public final class PacelineMember {
  private static final String APP = "app";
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
            .gossip(gossip -> gossip.allowUnencrypted(true))
            .join(seeds)
            .start();
    GossipNode node = member.gossip().orElseThrow();
    node.onMembership(
        event -> {
          if (event.kind() == Kind.FAILED || event.kind() == Kind.LEFT) {
            System.out.println("lost " + name + " " + nameOf(event.member()));
          }
          printView(name, node);
        });
    Set<String> seen = new HashSet<>();
    member.catalog().watch(CHANGES, view -> printNew(name, view, seen));
    AtomicInteger listed = new AtomicInteger();
    member.catalog().watch(APP, view -> printCount(name, view, listed));
    member.register(instance(APP, name));
    return member;
  }

  private static ServiceInstance instance(String service, String id) {
    return ServiceInstance.builder(service).id(id).port(80).build();
  }

  private static void printView(String name, GossipNode node) {
    System.out.println(
        node.members().stream()
            .map(PacelineMember::nameOf)
            .collect(joining(" ", "view " + name + " ", "")));
  }

  private static String nameOf(Member member) {
    return member.address().getHostString() + ":" + member.address().getPort();
  }

  private static void printCount(String name, ServiceView view, AtomicInteger listed) {
    int count = view.entries().size();
    if (listed.getAndSet(count) != count) {
      System.out.println("instances " + name + " " + count);
    }
  }

  private static void printNew(String name, ServiceView view, Set<String> seen) {
    for (ServiceEntry entry : view.entries()) {
      if (seen.add(entry.instance().id())) {
        System.out.println("saw " + name + " " + entry.instance().id());
      }
    }
  }
}
