package io.paceline.simulator.wan;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.engine.Command;
import io.paceline.simulator.Checker;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import io.paceline.wan.config.WanConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Simulates linked gossip pools. Each member's gossip feeds its WAN engine. Not thread-safe. */
final class Federation {
  final Simulation simulation;
  final WanNetwork network;
  final SeededRandom random;

  private final Map<VirtualNode, WanMember> members = new LinkedHashMap<>();
  private final List<WanChecker> checkers = new ArrayList<>();

  private final List<Site> linked = new ArrayList<>();

  /** The node currently being started, if any. Its tags have not been set yet. */
  private @Nullable VirtualNode starting;

  Federation(Simulation simulation) {
    this.simulation = simulation;
    this.network = new WanNetwork(simulation);
    this.random = new SeededRandom(SeededRandom.mix(simulation.seed()));
    simulation.watch(
        new Checker() {
          @Override
          public void onSettled(VirtualNode node) {
            feed(node);
          }

          @Override
          public void onStopping(VirtualNode node) {
            // The process exits after leaving.
            if (node.hasLeft()) {
              member(node).stop();
              network.onStopped(member(node));
            }
          }
        });
  }

  /** Adds a pool of at least two members without starting them. */
  List<WanMember> addPool(Site site, int size) {
    return IntStream.range(0, size)
        .mapToObj(i -> add(site, simulation.addNode(site.datacenter() + "-n" + members.size())))
        .toList();
  }

  WanMember add(Site site, VirtualNode node) {
    WanMember member =
        new WanMember(this, site, node.name(), node.address().host(), node::localNanos);
    if (members(site).isEmpty()) {
      linked.add(site);
    }
    members.put(node, member);
    network.attach(member);
    return member;
  }

  void watch(WanChecker checker) {
    checkers.add(checker);
    simulation.watch(checker);
  }

  List<WanMember> members() {
    return List.copyOf(members.values());
  }

  List<WanMember> members(Site site) {
    return members.values().stream().filter(site::has).toList();
  }

  List<Site> sites() {
    return members.values().stream().map(member -> member.site).distinct().toList();
  }

  /** Returns the sites that the checkers expect to be linked. */
  List<Site> linkedSites() {
    return linked;
  }

  List<WanMember> linkedMembers() {
    return members.values().stream().filter(member -> linked.contains(member.site)).toList();
  }

  /** Tells the checkers that the site should no longer be linked. */
  void exclude(Site site) {
    linked.remove(site);
  }

  WanMember member(VirtualNode node) {
    return requireNonNull(members.get(node));
  }

  VirtualNode node(WanMember member) {
    return simulation.node(member.name);
  }

  /** Returns the instances registered by a site's running members. */
  Stream<ServiceInstance> registered(Site site) {
    return members(site).stream()
        .filter(WanMember::isRunning)
        .flatMap(member -> node(member).services().stream());
  }

  static Stream<ServiceInstance> instances(CatalogSnapshot catalog) {
    return catalog.services().stream()
        .flatMap(view -> view.entries().stream())
        .map(ServiceEntry::instance);
  }

  void start(WanMember member) {
    start(member, members(member.site).stream().limit(3).map(seed -> seed.name).toList());
  }

  void start(WanMember member, List<String> seeds) {
    VirtualNode node = node(member);
    member.hostAnswers = true;
    starting = node;
    node.start(List.of());
    starting = null;
    node.command(new Command.SetTags(member.tags()));
    if (seeds.isEmpty()) {
      // A member with no seeds forms its own pool, so treat it as already joined.
      member.onCatalog(node.catalog());
    } else {
      node.command(new Command.Join(seeds));
    }
  }

  /** Changes a running member's settings, like a restart that its peers do not notice. */
  void reconfigure(WanMember member, UnaryOperator<WanConfig.Builder> change) {
    member.config = change.apply(member.config.toBuilder()).build();
    if (member.isRunning()) {
      node(member).command(new Command.SetTags(member.tags()));
    }
  }

  /** Kills the process, or the whole host if {@code hostAnswers} is false. */
  void crash(WanMember member, boolean hostAnswers) {
    node(member).crash(hostAnswers);
    member.hostAnswers = hostAnswers;
    member.stop();
    network.onStopped(member);
  }

  private void feed(VirtualNode node) {
    WanMember member = members.get(node);
    if (member != null && node.isUp() && !node.equals(starting)) {
      member.onMembers(node.localMember(), node.members());
      if (node.members().size() > 1) {
        member.onCatalog(node.catalog());
      }
    }
  }

  void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
    checkers.forEach(checker -> checker.onImportsChanged(member, before));
  }

  InvariantViolation broken(WanMember member, String what) {
    return simulation.broken(node(member), what);
  }
}
