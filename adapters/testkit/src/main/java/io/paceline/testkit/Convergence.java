package io.paceline.testkit;

import static java.util.stream.Collectors.toMap;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.internal.wiring.PacelineInternals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Compares each node's view with the actual cluster state and describes the differences. */
final class Convergence {
  /** The instance fields to compare. Check output is omitted because it may change on every run. */
  private static final Map<String, Function<ServiceInstance, Object>> FIELDS =
      new TreeMap<>(
          Map.of(
              "service", ServiceInstance::service,
              "address", instance -> instance.address().orElse("(the node's)"),
              "port", ServiceInstance::port,
              "health", ServiceInstance::health,
              "draining", instance -> instance.drainingUntil().isPresent(),
              "tags", ServiceInstance::tags,
              "meta", ServiceInstance::meta,
              "weights", ServiceInstance::weights,
              "zone", instance -> instance.zone().orElse("(none)")));

  private final TestNode observer;
  private final List<String> differences;

  private Convergence(TestNode observer, List<String> differences) {
    this.observer = observer;
    this.differences = differences;
  }

  /** Returns a description of each difference, or an empty list if the cluster has converged. */
  static List<String> differences(List<TestNode> nodes, TestNetwork network) {
    List<String> differences = new ArrayList<>();
    for (TestNode observer : nodes) {
      if (observer.isRunning() && !observer.isPaused()) {
        new Convergence(observer, differences).compare(nodes, network);
      }
    }
    return differences;
  }

  private void compare(List<TestNode> nodes, TestNetwork network) {
    for (TestNode node : nodes) {
      if (!node.isRunning()) {
        expectDown(node, "has stopped");
      } else if (node.isPaused()) {
        expectDown(node, "is paused");
      } else if (!network.connects(observer.address(), node.address())) {
        expectDown(node, "is on the other side of a partition");
      } else if (!node.equals(observer)) {
        expectAlive(node);
      }
    }
    // Let the engine thread finish its current task. It may have published the member list but not
    // yet the matching catalog.
    TestNode.driverOf(observer.paceline()).execute(() -> {}).join();
    Freshness freshness =
        observer.paceline().gossip().orElseThrow().catalog().snapshot().freshness();
    if (FreshnessCause.LOADING.explains(freshness)) {
      differences.add("the catalog of %s is %s".formatted(observer, freshness));
    }
    PacelineInternals.runtime(observer.paceline()).catalog().source().caughtUp().join();
  }

  private void expectDown(TestNode node, String reason) {
    member(node)
        .filter(member -> member.status().isUp())
        .ifPresent(
            member -> add("sees %s as %s, but it %s".formatted(node, state(member), reason)));
  }

  private void expectAlive(TestNode node) {
    Optional<Member> member = member(node);
    if (member.isEmpty()) {
      add("does not know " + node);
    } else if (member.get().status() != MemberStatus.ALIVE || member.get().suspect()) {
      add("sees %s as %s, but it is running".formatted(node, state(member.get())));
    } else if (member.get().address().getPort() != node.address().port()) {
      add("sees %s at the address that it had before its restart".formatted(node));
    } else {
      expectInstances(node);
    }
  }

  private void expectInstances(TestNode owner) {
    Map<String, ServiceInstance> published = instances(owner, owner);
    Map<String, ServiceInstance> seen = instances(observer, owner);
    published.forEach(
        (id, instance) -> {
          ServiceInstance copy = seen.remove(id);
          if (copy == null) {
            add("lacks the instance %s of %s".formatted(id, owner));
          } else {
            expectFields(owner, instance, copy);
          }
        });
    seen.keySet().forEach(id -> add("still has the instance %s of %s".formatted(id, owner)));
  }

  private void expectFields(TestNode owner, ServiceInstance published, ServiceInstance seen) {
    FIELDS.forEach(
        (name, field) -> {
          if (!field.apply(seen).equals(field.apply(published))) {
            add(
                "has the instance %s of %s with %s %s instead of %s"
                    .formatted(seen.id(), owner, name, field.apply(seen), field.apply(published)));
          }
        });
  }

  /** Returns the owner's instances as they appear in the reader's catalog, keyed by ID. */
  private static Map<String, ServiceInstance> instances(TestNode reader, TestNode owner) {
    return reader.paceline().gossip().orElseThrow().catalog().snapshot().services().stream()
        .flatMap(service -> service.entries().stream())
        .filter(entry -> entry.node().name().equals(owner.name()))
        .map(ServiceEntry::instance)
        .collect(
            toMap(ServiceInstance::id, instance -> instance, (first, _) -> first, TreeMap::new));
  }

  private Optional<Member> member(TestNode node) {
    return PacelineInternals.runtime(observer.paceline()).gossipNode().serfMember(node.name());
  }

  private static String state(Member member) {
    return member.suspect() ? "suspect" : member.status().text();
  }

  private void add(String difference) {
    differences.add(observer + " " + difference);
  }
}
